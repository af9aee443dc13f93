package rig

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// announcements are the webhooks about the calls of the latest operation.
type announcements struct {
	x *Rig

	mu        sync.Mutex
	recording *httpwire.Recording
	saved     map[string]string   // by setup requests
	unpaid    []httpwire.Exchange // the customer has not acted on these yet
	events    []*announcement
	queues    [2][]*announcement // what each of WebhookActors has not sent
	Ever      bool               // some operation has had an event
	Err       error              // the target file does not fit
}

type announcement struct {
	target.Event
	Last     explore.Attempt
	accepted bool
}

// Webhooks is nil unless their case is explored.
func (x *Rig) Webhooks() *announcements {
	if x.Opts.Case == WebhookCase.Name && x.announced == nil {
		x.announced = &announcements{x: x, recording: x.Bed.Ledger.Record()} // it ends with the testbed
	}
	return x.announced
}

// Begin forgets the operation before.
func (a *announcements) Begin(c explore.Case) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.recording.Take()
	a.saved = a.x.Bed.Saved(target.Sender{Key: c.Key, User: c.User})
	a.unpaid, a.events, a.queues = nil, nil, [2][]*announcement{}
}

// collect adds the events of the calls so far. A customer can pay only when the request is answered.
func (a *announcements) collect(answered bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	add := func(call httpwire.Exchange, paid bool) {
		events, err := a.x.Bed.EventsOf(call, a.saved, paid)
		if err != nil {
			a.Err = err
		}
		from := len(a.events)
		for _, e := range events {
			a.events, a.Ever = append(a.events, &announcement{Event: e}), true
		}
		backwards := slices.Clone(a.events[from:])
		slices.Reverse(backwards)
		a.queues = [2][]*announcement{append(a.queues[0], a.events[from:]...), append(a.queues[1], backwards...)}
	}
	for _, call := range a.recording.Take() {
		add(call, false)
		a.unpaid = append(a.unpaid, call)
	}
	for ; answered && len(a.unpaid) > 0; a.unpaid = a.unpaid[1:] {
		add(a.unpaid[0], true)
	}
}

func (a *announcements) deliver(ctx context.Context, client *explore.Client, c explore.Case, e *announcement) explore.Attempt {
	sent := client.Send(ctx, c, explore.Request{
		Method: http.MethodPost, Path: e.Path, Body: string(e.Body), Sign: func(h http.Header, _ explore.Case) { e.Sign(h) },
	})
	a.mu.Lock()
	defer a.mu.Unlock()
	e.Last, e.accepted = sent, e.accepted || contract.Success(sent.Shown())
	return sent
}

// mostEvents bounds the events of one operation. The handler of a webhook may make a call that is announced again.
const mostEvents = 64

// DeliverRest delivers each event until it is accepted, as a sender does. It returns one that never was.
func (a *announcements) DeliverRest(ctx context.Context, c explore.Case, answered bool) *announcement {
	ctx, cancel := context.WithTimeout(ctx, AnsweredWithin+a.x.Judge.Recovery)
	defer cancel()
	for until := time.Now().Add(max(LongEnough, a.x.Judge.Recovery)); ; {
		var refused *announcement
		a.collect(answered)
		for i := 0; i < min(len(a.events), mostEvents); i++ {
			if e := a.events[i]; !e.accepted && !contract.Success(a.deliver(ctx, a.x.RetryClient(), c, e).Shown()) {
				refused = e
			}
			a.collect(answered)
		}
		if refused == nil || time.Now().After(until) || service.Pause(ctx, service.SampleEvery) != nil {
			return refused
		}
	}
}

// withWebhooks lets the webhooks follow the request of a control. Its repetition delivers each of them again.
func (x *Rig) withWebhooks(c explore.Case, r controls.Request) controls.Request {
	a, send := x.Webhooks(), r.Send
	if a == nil {
		return r
	}
	a.Begin(c)
	r.OtherRoutes = true
	fresh := true
	r.Send = func(ctx context.Context) (int, []byte, error) {
		status, answer, err := send(ctx)
		if err == nil { // a job may make the calls
			_, err = x.Ops.End(ctx, operation.Trial, operation.Sent{Executed: fresh && contract.Success(status)})
		}
		fresh = false
		x.Stage.PauseJobs(ctx)
		for _, e := range a.events {
			a.deliver(ctx, x.Clients[c.Turn%len(x.Clients)], c, e)
		}
		if e := a.DeliverRest(ctx, c, contract.Success(status)); e != nil {
			a.Err = fmt.Errorf("%s: the webhook %s was answered %d %.160s; check path and signature, or list under events "+
				"what the endpoint takes", e.Field, e.Name, e.Last.Shown(), bytes.Join(bytes.Fields(e.Last.Answer), []byte(" ")))
		}
		return status, answer, errors.Join(err, a.Err)
	}
	return r
}

// Sender is the n-th of WebhookActors. It delivers one event each time that it acts.
func (a *announcements) Sender(n int, name string, answered func() bool) explore.Actor {
	var next *announcement
	return explore.Actor{
		Name: name,
		Due: func(explore.Case) bool {
			a.collect(answered())
			a.mu.Lock()
			defer a.mu.Unlock()
			if len(a.queues[n]) == 0 || len(a.events) > mostEvents {
				return false
			}
			next, a.queues[n] = a.queues[n][0], a.queues[n][1:]
			return true
		},
		Act: func(ctx context.Context, c explore.Case) explore.Play {
			sent := a.deliver(ctx, a.x.Client(1+n), c, next)
			return explore.Play{Answer: schedule.Answer{Status: sent.Shown(), Class: next.Name, Body: string(sent.Answer), Trace: sent.Trace}}
		},
	}
}
