package rig

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// sender makes the requests of an exploration, and sends them.
type sender struct {
	*system
	Endpoint *target.Endpoint
	Clients  []*explore.Client // one for each server process
	Headers  func(user int64) map[string]string
	Limit    throttle.Limit
	keys     atomic.Int64 // how many were made
	refusals atomic.Int64 // answers with 4xx since the last success
	InTurn   bool         // each key gets other numbers, because the service accepts the same only once
	alike    bool         // all keys get the same amounts, also beside {{unique}}, so that balances can be compared
}

func (x *sender) Ask(ctx context.Context, client *explore.Client, c explore.Case) explore.Attempt {
	return x.askWithin(ctx, client, c, AnsweredWithin)
}

// askFresh sends a request of the warm-up. It waits longer, since a process may load its code at its first request.
func (x *sender) askFresh(ctx context.Context, client *explore.Client, c explore.Case) explore.Attempt {
	return x.askWithin(ctx, client, c, service.AskWithin)
}

func (x *sender) askWithin(ctx context.Context, client *explore.Client, c explore.Case, limit time.Duration) explore.Attempt {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return client.Send(ctx, c, x.Request(c, target.Usual))
}

// WithRetry sends a request once more, to the process for retries.
func (x *sender) WithRetry(ctx context.Context, c explore.Case, play explore.Play) explore.Play {
	again := x.Ask(ctx, x.RetryClient(), c)
	again.Settle = true
	play.Sent = append(slices.Clip(play.Sent), again)
	return play
}

// Request makes the request of a kind under the key of a case. A body without {{unique}} is the same under every key, unless the service refuses that.
func (x *sender) Request(c explore.Case, kind target.Kind) explore.Request {
	seed := c.Key
	turn := 0
	if x.InTurn {
		turn = c.Turn
	} else if !x.Endpoint.UsesUnique(kind) {
		seed = target.SameForAll
	}
	r, headers := x.Bed.Target.Sent(x.Endpoint, kind, c.Key, target.Values{Key: c.Key, Seed: seed, Turn: turn, Alike: x.alike, Saved: x.Bed.Saved(target.Sender{Key: c.Key, User: c.User})}, x.Headers(c.User))
	return explore.Request{Method: x.Endpoint.Method, Path: r.Path, Body: string(r.Body), Meaning: string(kind), Sign: func(h http.Header, _ explore.Case) {
		maps.Copy(h, headers)
		x.Bed.Target.Webhook.Sign(h, r.Body, time.Now())
	}}
}

// RetryClient is the client that repeats requests after a schedule or a fault.
func (x *sender) RetryClient() *explore.Client { return x.Clients[x.retryServer()-1] }

// retryServer is its server, from 1. That is another one than the first, unless a replay needs the launcher of that one.
func (x *sender) retryServer() int {
	if x.Findings.Replay() == confirm.AtFirstServer {
		return 1
	}
	return len(x.Clients)
}

// Send sends a request once.
func (x *sender) Send(ctx context.Context, client *explore.Client, c explore.Case, kind target.Kind) explore.Play {
	a := client.Send(ctx, c, x.Request(c, kind))
	if a.Status/100 == 4 {
		x.refusals.Add(1)
	} else if contract.Success(a.Status) {
		x.refusals.Store(0)
	}
	return client.Play(a)
}
