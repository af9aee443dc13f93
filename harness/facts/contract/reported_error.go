package contract

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// ReportedError returns the entry for the field answers that matches a 200 whose body seems to report an error, such as
// {"success": false}. It returns "" for any other answer, and for one that the target file declares. This is a guess
// from common formats, so it may only lead to a question.
func ReportedError(m *Meanings, a Received) (entry string) {
	if a.Status != http.StatusOK || m.declared(a) != AnswerUnknown {
		return ""
	}
	gjson.ParseBytes(a.Body).ForEach(func(name, value gjson.Result) bool {
		if saysError(strings.ToLower(name.Str), value) {
			entry = "{status: 200}"
			if value.Type != gjson.JSON {
				entry = fmt.Sprintf("{status: 200, json: {%q: %s}}", name.Str, generalizeValue(value))
			}
		}
		return entry == ""
	})
	return entry
}

func saysError(member string, value gjson.Result) bool {
	switch member {
	case "success", "ok", "status", "result", "state", "outcome":
		failures := []string{"error", "fail", "failed", "failure", "declined", "rejected", "denied", "refused"}
		return value.Type == gjson.False || slices.Contains(failures, strings.ToLower(value.Str))
	case "error":
		return value.Type == gjson.True || value.Str != "" || len(value.Map()) > 0
	}
	return false
}
