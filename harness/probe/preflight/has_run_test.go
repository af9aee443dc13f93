package preflight

import (
	"net/http"
	"strings"
	"testing"
)

func TestOnlyARequestThatTheUsersDataRefuseMayHaveRunAlready(t *testing.T) {
	for name, c := range map[string]struct {
		data               []string
		status             int
		afterSuccess, says bool
	}{
		"refused in a copy":     {[]string{"rows.sql"}, http.StatusConflict, false, true},
		"refused without data":  {nil, http.StatusConflict, false, false},
		"it has worked in them": {[]string{"rows.sql"}, http.StatusConflict, true, false},
		"nobody is logged in":   {[]string{"rows.sql"}, http.StatusUnauthorized, false, false},
		"the service fails":     {[]string{"rows.sql"}, http.StatusInternalServerError, false, false},
	} {
		r := refusal{afterSuccess: c.afterSuccess}
		r.target.Data, r.answer.Status = c.data, c.status
		if got := r.mayHaveRun(); strings.Contains(got, "may have run already") != c.says {
			t.Errorf("%s: %q", name, got)
		}
	}
}
