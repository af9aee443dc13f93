package contract

import (
	"bytes"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"
)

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

// IsProtocolError tells whether a body is an error of GraphQL, JSON-RPC or a stream of tRPC. All send it with status 200.
// A batch is one if each of its calls has failed.
func IsProtocolError(body []byte) bool {
	if !bytes.Contains(body, []byte(`"error`)) {
		return false
	}
	answer := gjson.ParseBytes(body)
	if failed := failedCalls(body); len(failed) > 0 {
		return len(failed) == len(answer.Array())
	}
	return isGraphQLError(answer) || isRPCError(answer) || streamedStatus(body) != 0
}

// HasProtocolError is also true for a batch in which only some calls have failed.
func HasProtocolError(body []byte) bool { return len(failedCalls(body)) > 0 || IsProtocolError(body) }

// failedCalls lists the places of the errors in the answer to a batch, which is an array.
func failedCalls(body []byte) (places []int) {
	if !bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")) || !bytes.Contains(body, []byte(`"error`)) {
		return nil
	}
	for i, answer := range gjson.ParseBytes(body).Array() {
		if isGraphQLError(answer) || isRPCError(answer) || isTRPCError(answer) {
			places = append(places, i)
		}
	}
	return places
}

func isGraphQLError(answer gjson.Result) bool {
	return answer.Get("errors.0").IsObject() && isGraphQL(answer) && !anyData(answer.Get("data"))
}

func isRPCError(answer gjson.Result) bool {
	return answer.Get("error").IsObject() && answer.Get("jsonrpc").Exists()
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
