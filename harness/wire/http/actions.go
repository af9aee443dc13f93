package httpwire

import (
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
)

// actionHandler is a handler whose calls may be told apart by their action.
type actionHandler interface {
	// ByAction reports whether to do so for a kind of call, such as "POST / at localhost:4566".
	ByAction(kind string) bool
}

// findAction names a call in the query protocol of AWS by its action, since all actions have one method and path. It
// removes the fields that are no content of the call: the version of the interface would pass for a date, and a new
// key for a new message.
func (e *entry) findAction(r *http.Request, fields url.Values, o Options) {
	action := aws.QueryAction(r, fields)
	if action == "" {
		return
	}
	e.Kind = formOf(r) + " " + action + " at " + o.Service
	if topic := aws.CreatedTopic(r, fields); topic != "" { // the same again changes nothing
		e.key = callKey{endpoint: e.Kind, value: topic}
	}
	maps.DeleteFunc(fields, func(name string, _ []string) bool {
		return name == "Version" || e.sent && strings.HasSuffix(name, "MessageDeduplicationId")
	})
}
