package callstore

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/store/aws"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/callkey"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// inventor answers for the hosts that nobody has described.
type inventor struct {
	callkey.Lives
	unreadable atomic.Bool
}

func (i *inventor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the proxy has it in memory
	switch {
	case aws.AnswerQuery(w, r, callkey.Read(r, body).Fields):
	case aws.AnswerBucket(w, r, body):
	case i.unreadable.Load() && !strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc"):
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, "Idemstorm tests whether the service reads this answer") // the client may be gone
	default:
		httpwire.Neutral(w, r)
	}
}

// MakeUnreadable implements store.Inventor.
func (s *Store) MakeUnreadable(on bool) { s.invented.unreadable.Store(on) }
