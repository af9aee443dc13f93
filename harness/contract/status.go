package contract

import (
	"bytes"
	"net/http"
	"regexp"
	"slices"

	"github.com/tidwall/gjson"
)

// failures are codes and texts of errors that are not the client's.
var failures = regexp.MustCompile(`(?i)internal|unavailable|time.?out|server.?error|downstream|unexpected|database`)

// failurePages are the pages to which a form leads if its action was not carried out.
var failurePages = regexp.MustCompile(`^[^?]*([/_-](?i:errors?|fail(ed|ure)?|declined|unavailable|log_?in|sign[_-]?in)|[a-z](Error|Failed|Failure|Declined))(\.\w+|/)?($|\?)` +
	`|(?i:[?&]((err|errors?|failed)=[^&0]|(success|ok|paid)=(false|0|no)\b|(status|result|payment)=(error|fail|declined)))`)

// refusals are the words by which such a page blames the request. Without them, the outcome is unknown, as with a 500.
var refusals = regexp.MustCompile(`(?i)declined|denied|funds|balance|insufficient|stock|sold|limit|invalid|bad|missing|required|mismatch|conflict|reuse|log_?in|sign[_-]?in`)

// Class is the first digit of a status. 302 and 303 are in class 2: a form answers so when it has done its work.
func Class(status int) int {
	if status == http.StatusFound || status == http.StatusSeeOther {
		return 2
	}
	return status / 100
}

// Success reports whether a status says that the request was carried out.
func Success[S int | int16](status S) bool { return Class(int(status)) == 2 }

// NoRedirects is the CheckRedirect of clients that talk to a target. The redirect is the answer that is judged, and it may lead to another machine.
func NoRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// StatusOf is the status that an answer would have if it used HTTP to say how the request ended. GraphQL and JSON-RPC answer 200 to a request that has failed, and
// the body says so. Some other services answer {"success": false}, or redirect to an error page.
func StatusOf(status int, header http.Header, body []byte) int {
	if status/100 == 3 && Success(status) {
		if page := header.Get("Location"); failurePages.MatchString(page) {
			return statusOfError([]byte(page), page, !refusals.MatchString(page))
		}
	}
	if status/100 != 2 || !bytes.Contains(body, []byte("err")) && !bytes.Contains(body, []byte("false")) {
		return status
	}
	answer := gjson.ParseBytes(body)
	switch graph, rpc := answer.Get("errors.0"), answer.Get("error"); {
	case graph.IsObject() && isGraphQL(answer) && !anyData(answer.Get("data")):
		code := graph.Get("extensions.code").String()
		return statusOfError(body, code+" "+graph.Get("message").String(), code == "")
	case rpc.IsObject() && answer.Get("jsonrpc").Exists():
		code := rpc.Get("code").Int()
		return statusOfError(body, rpc.Get("message").String(), code == -32603 || -32099 <= code && code <= -32000)
	case answer.Get("success").Type == gjson.False || answer.Get("ok").Type == gjson.False:
		return statusOfError(body, ErrorText(body), false)
	}
	return status
}

// isGraphQL tells whether an answer has no other members than those of GraphQL.
func isGraphQL(answer gjson.Result) bool {
	only := true
	answer.ForEach(func(name, _ gjson.Result) bool {
		only = slices.Contains([]string{"data", "errors", "extensions"}, name.String())
		return only
	})
	return only
}

// anyData tells whether a GraphQL answer has a result beside its errors.
func anyData(data gjson.Result) (found bool) {
	data.ForEach(func(_, field gjson.Result) bool {
		found = field.Type != gjson.Null
		return !found
	})
	return found
}

func statusOfError(body []byte, text string, failed bool) int {
	switch {
	case IsInProgress(body):
		return http.StatusConflict
	case failed || failures.MatchString(text):
		return http.StatusInternalServerError
	}
	return http.StatusUnprocessableEntity
}
