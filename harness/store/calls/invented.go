package callstore

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// inventor answers for the hosts that nobody has described.
type inventor struct {
	callkey.Lives
	text   atomic.Pointer[string] // see Invent
	places []string               // see store.Service
}

// ByAction reports whether the proxy tells the calls of one method and path apart by their action. It does not if the
// target file names those calls, or a field of them, without an action.
func (i *inventor) ByAction(kind string) bool {
	isField := func(place string) bool { return strings.HasPrefix(place, kind+".") }
	return !evidence.Declares(i.places, kind) && !slices.ContainsFunc(i.places, isField)
}

func (i *inventor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the proxy has it in memory
	switch text := i.text.Load(); {
	case aws.AnswerQuery(w, r, callkey.Read(r, body).Fields):
	case aws.AnswerBucket(w, r, body):
	case text != nil && *text != "" && !strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc"):
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, *text) // the client may be gone
	default:
		httpwire.Neutral(w, r)
	}
}

// Invent implements store.Inventor.
func (s *Store) Invent(text string) { s.invented.text.Store(&text) }
