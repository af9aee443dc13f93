package exploration

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// sender makes the requests of an exploration, and sends them.
type sender struct {
	*system
	endpoint *target.Endpoint
	clients  []*explore.Client // one for each server process
	headers  func(user int64) map[string]string
	limit    throttle.Limit
	keys     atomic.Int64 // how many were made
	refusals atomic.Int64 // answers with 4xx since the last success
	inTurn   bool         // each key gets other numbers, because the service accepts the same only once
	alike    bool         // all keys get the same amounts, also beside {{unique}}, so that balances can be compared
}

func (x *sender) ask(ctx context.Context, client *explore.Client, c explore.Case) explore.Attempt {
	return x.askWithin(ctx, client, c, answeredWithin)
}

// askFresh sends a request of the warm-up. It waits longer, since a process may load its code at its first request.
func (x *sender) askFresh(ctx context.Context, client *explore.Client, c explore.Case) explore.Attempt {
	return x.askWithin(ctx, client, c, service.AskWithin)
}

func (x *sender) askWithin(ctx context.Context, client *explore.Client, c explore.Case, limit time.Duration) explore.Attempt {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return client.Send(ctx, c, x.request(c, target.Usual))
}

// withRetry sends a request once more, to the process for retries.
func (x *sender) withRetry(ctx context.Context, c explore.Case, play explore.Play) explore.Play {
	again := x.ask(ctx, x.retryClient(), c)
	again.Settle = true
	play.Sent = append(slices.Clip(play.Sent), again)
	return play
}

// request makes the request of a kind under the key of a case. A body without {{unique}} is the same under every key, unless the service refuses that.
func (x *sender) request(c explore.Case, kind target.Kind) explore.Request {
	seed := c.Key
	turn := 0
	if x.inTurn {
		turn = c.Turn
	} else if !x.endpoint.UsesUnique(kind) {
		seed = target.SameForAll
	}
	r, headers := x.bed.Target.Sent(x.endpoint, kind, c.Key, target.Values{Key: c.Key, Seed: seed, Turn: turn, Alike: x.alike, Saved: x.bed.Saved(target.Sender{Key: c.Key, User: c.User})}, x.headers(c.User))
	return explore.Request{Method: x.endpoint.Method, Path: r.Path, Body: string(r.Body), Meaning: string(kind), Sign: func(h http.Header, _ explore.Case) {
		maps.Copy(h, headers)
		x.bed.Target.Webhook.Sign(h, r.Body, time.Now())
	}}
}

// retryClient is the client that repeats requests after a schedule or a fault.
func (x *sender) retryClient() *explore.Client { return x.clients[x.retryServer()-1] }

// retryServer is its server, from 1. That is another one than the first, unless a replay needs the launcher of that one.
func (x *sender) retryServer() int {
	if x.findings.Replay() == confirm.AtFirstServer {
		return 1
	}
	return len(x.clients)
}
