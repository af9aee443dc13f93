package run

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file ends a run whose route has used up something that no row shows. Refusals only raise the suspicion. New
// requests after the traffic decide.

const (
	refusedKeys = 20              // in a row, on one route
	refusedFor  = 2 * time.Second // before the traffic ends for them

	executionsOfSuite = 20_000 // more than its scenarios send to one route
	rememberedKeys    = 100_000
)

// errOnlySuspected ends a run whose route works again. The requests that have shown it would count as traffic.
var errOnlySuspected = errors.New("new requests were refused only for a while")

// refusals follows the keys that have had no success, until the first fault.
type refusals struct {
	mu        sync.Mutex
	succeeded map[string]bool
	routes    map[string]*refusing
	stopped   bool
}

// refusing is what a route has done since its last execution.
type refusing struct {
	executions int
	keys       map[string]bool
	sinceNS    int64
	last       string // refusal
}

// stoppingWhenRefused calls stop when a route has long refused each new key.
func (r *run) stoppingWhenRefused(c loadgen.Config, stop func()) loadgen.Config {
	if !r.Spread || r.Share != nil || r.bearsRefusals {
		return c
	}
	w := &refusals{succeeded: map[string]bool{}, routes: map[string]*refusing{}}
	r.refusals = w
	isUndisturbed := func(phase string) bool {
		return !disturbs(r.Scenario) || slices.ContainsFunc(r.Scenario.Workload.Phases, func(ph workload.Phase) bool { return ph.LeadIn && ph.Name == phase })
	}
	return loadgen.Observing(c, func(op *history.Operation, a *history.Attempt, read contract.Reading) {
		if op.Key != "" && isUndisturbed(op.Phase) && w.add(op, a, read.Status, refusedFor+refusedKeys*r.pace.Request) {
			stop()
		}
	})
}

// add reports whether the traffic should end.
func (w *refusals) add(op *history.Operation, a *history.Attempt, status int, patience time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	route := w.routes[op.Route]
	if route == nil {
		route = &refusing{keys: map[string]bool{}}
		w.routes[op.Route] = route
	}
	switch {
	case w.stopped, w.succeeded[op.Key]:
	case contract.Success(status):
		if len(w.succeeded) == rememberedKeys {
			clear(w.succeeded)
		}
		w.succeeded[op.Key], route.executions = true, route.executions+1
		clear(route.keys)
	case status/100 == 4 && status != http.StatusTooManyRequests && op.After == 0 && !op.Once:
		if len(route.keys) == 0 {
			route.sinceNS = a.DoneNS
		}
		route.keys[op.Key], route.last = true, fmt.Sprintf("%d %s", a.Status, a.Body)
		w.stopped = len(route.keys) >= refusedKeys && time.Duration(a.DoneNS-route.sinceNS) >= patience
	}
	return w.stopped
}

// checkRefusals names each route that has run out, and notes what a further run can raise.
func (r *run) checkRefusals(ctx context.Context) error {
	if r.refusals == nil || ctx.Err() != nil {
		return nil
	}
	for _, name := range r.Scenario.Routes() {
		e, _ := r.Target.Endpoint(name)
		route := r.refusals.routes[e.Name()]
		if route == nil || len(route.keys) < refusedKeys {
			continue
		}
		if why, err := r.checkRoute(ctx, e); why == "" || err != nil {
			return errOnlySuspected
		}
		r.mayRunOut, r.hasRunOut = true, true
		r.sums = append(r.sums, renew.Sums(r.freshControls()[e.Name()], executionsOfSuite/max(route.executions, 20)+2)...)
		r.facts.Doubts = append(r.facts.Doubts, fmt.Sprintf("%s has run out after %d executions, and answers each new request with %.160s. Begin with more, such as by reset.sql",
			target.NameOfRoute(r.Target, e), route.executions, strings.Join(strings.Fields(r.Target.Redactor().Text(route.last)), " ")))
	}
	return nil
}
