package target

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAResetRunsInTheStatedWay(t *testing.T) {
	var asked, executed []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked = append(asked, r.Method+" "+r.URL.Path+" "+r.Header.Get("Authorization")); r.URL.Path != "/reset" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer server.Close()
	for reset, want := range map[string]string{
		"sql: DELETE FROM orders":              "",
		"request: {path: /reset}":              "",
		"request: {path: /clear}":              "reset.request: POST /clear was answered 404 Not Found; check its method, path and headers",
		"command: [sh, -c, 'echo no; exit 1']": "reset.command: sh: exit status 1: no",
	} {
		target, err := Parse("t.yaml", []byte(goodTarget+"reset: {"+reset+"}\n"))
		if err != nil {
			t.Fatal(err)
		}
		err = target.Restore(t.Context(), Addresses{}, []string{server.URL, server.URL}, func(sql string) error {
			executed = append(executed, sql)
			return nil
		})
		if (err == nil) != (want == "") || err != nil && err.Error() != want {
			t.Errorf("%s: %v, want %s", reset, err, want)
		}
	}
	if strings.Count(strings.Join(asked, ","), "POST /reset Bearer abc") != 2 || strings.Join(executed, ",") != "DELETE FROM orders" {
		t.Errorf("asked %q, executed %q", asked, executed)
	}
}
