package exploration

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file races two different requests on one resource. Only their stored work must match a serial order.

// Rivals say which requests compete with the main one.
type Rivals struct {
	Name    string // of the main one
	Itself  bool   // it can be sent as another operation
	Varies  bool   // otherwise, another value in its body may make one
	MayVary bool   // the test may change a value of the request
	Others  []Rival
	NotWork []string      // places that are not compared, beside those of the target file
	Check   *effect.Model // knows the records of job libraries

	OwesPair, OwesLimit bool // the target file is of version 5, and has not declined that duty
}

// Rival is another route.
type Rival struct {
	Name   string
	Ways   func(yield func(target.Target) bool) // to send it; the first that succeeds counts
	Events bool                                 // both are webhooks, which their provider delivers in any order
	Raced  *Raced                               // the test of the other route has the same one

	// StandsIn says that it takes the place of a second operation of the main request. Its first way that meets that
	// request counts, and the two are raced at the limit. It must be the last rival.
	StandsIn bool
}

// Raced says which of two routes races their pair. That route does so each time that its stage runs.
type Raced struct{ by atomic.Pointer[string] }

func (r *Raced) byOtherThan(route string) bool {
	by := r.by.Load()
	return by != nil && *by != route
}

func (r *Raced) take(route string) (taken bool) {
	r.by.CompareAndSwap(nil, &route)
	return !r.byOtherThan(route)
}

// RacedElsewhere reports whether the test of another route races the main request.
func (r *Rivals) RacedElsewhere() bool {
	return slices.ContainsFunc(r.Others, func(other Rival) bool { return other.Raced.byOtherThan(r.Name) })
}

// WithRivals returns the options for Compete.
func WithRivals(o ExploreOptions, r Rivals) ExploreOptions {
	o.rivals, o.Together = &r, []string{contract.ServiceRoute, contract.ServiceRoute}
	return o
}

// notCompared lists the places that requests together may change in any way.
func (x *system) notCompared() []string {
	if x.opts.rivals == nil {
		return x.bed.Target.NotCompared
	}
	return slices.Concat(x.bed.Target.NotCompared, x.opts.rivals.NotWork)
}

// isJobRecord is false for nil.
func (r *Rivals) isJobRecord(c effect.Change) bool { return r != nil && r.Check.IsJobRecord(c) }

// isWork reports whether the check has seen each execution send a call or a message, and no repetition. A message to a
// queue of the service is none: the work of its consumer counts. It is false for nil.
func (r *Rivals) isWork(p effect.Place) bool {
	if r == nil || p.In(r.NotWork) || slices.Contains(r.Check.Controls().Declared.OwnQueues, p.Table) {
		return false
	}
	return slices.ContainsFunc(r.Check.UsualWork(), func(work effect.Place) bool { return work.Table == p.Table })
}

// Compete explores each pair that meets, and then two operations at the limit. It ends with the first finding.
func Compete(ctx context.Context, x *Exploration, o explore.Options) (all schedule.Result, _ error) {
	all = schedule.Result{Name: x.bed.Target.Name + ": two different requests", Complete: true, Reduced: true, Preemptions: schedule.Unbounded}
	if err := x.combination.checkQuota(ctx); err != nil {
		return all, err
	}
	t := contest{x, o, &all}
	own, apart := x.partiesNamed(x.opts.Together), []string(nil)
	defer func() {
		if len(apart) > 0 {
			all.NotChecked = append(all.NotChecked, x.opts.rivals.Name+" at once with these, which did not succeed from its data: "+strings.Join(apart, ", "))
		}
	}()
	for _, rival := range x.opts.rivals.Others {
		meets, err := x.aim(ctx, party{x.opts.rivals.Name, own[0].of, own[0].endpoint}, rival)
		if errors.Is(err, errNoWay) {
			apart, err = append(apart, rival.Name), nil
		}
		if err == nil && meets && rival.StandsIn {
			err = t.raceOperations(ctx)
			return all, err
		}
		if err != nil {
			return all, err
		}
		if meets {
			if goOn, err := t.race(ctx); !goOn {
				return all, err
			}
		}
	}
	if !x.opts.rivals.Itself && !x.opts.rivals.Varies {
		return all, nil
	}
	if len(x.opts.rivals.Others) > 0 {
		if err := x.prepareGroup(ctx, own); err != nil {
			return all, err
		}
	}
	if !x.opts.rivals.Itself {
		found, err := x.combination.varySecond(ctx)
		if err != nil || !found {
			return all, err
		}
	}
	err := t.raceOperations(ctx)
	return all, err
}

// pair names the routes of the requests, whichever of them is being tested; "" unless they are two.
func (c *requestGroup) pair() string {
	if c.x.opts.rivals == nil || c.isOneEndpoint() || c.names[1] == "another "+c.names[0] {
		return ""
	}
	return result.JoinNames(c.names...)
}

// eventOrder is how untested names the question about it.
const eventOrder = "event-order"

// askAboutOrder asks about two webhooks that leave one row in different states when they are swapped.
func (c *requestGroup) askAboutOrder() []verdict.Question {
	if t := c.x.bed.Target; !c.events || t.AnyOrder || slices.Contains(t.Untested, eventOrder) {
		return nil
	}
	difference := serial.StateDependence(&c.orders, c.names)
	if difference == "" {
		return nil
	}
	return []verdict.Question{{
		Kind: result.InFlow, Place: "the order of events", Text: "A provider delivers its events in any order, and " + difference,
		Fixes: []verdict.Fix{
			{If: "each order must end the same", Field: "any_order", Value: "true"},
			{If: "the order may matter", Field: result.FieldUntested, Value: eventOrder, List: true},
		},
	}}
}

// updatedRows names the rows that were there before, and have other values in the compared columns now.
func updatedRows(e serial.End) (rows []string) {
	for _, old := range e.Rows {
		same := func(now serial.Row) bool {
			return now.Added && now.Table == old.Table && now.ID == old.ID && maps.Equal(now.Values, old.Values)
		}
		if !old.Added && !slices.ContainsFunc(e.Rows, same) {
			rows = append(rows, old.Table+" "+old.ID)
		}
	}
	return rows
}

// try sends some of the requests one after the other, and goes back to the beginning. It judges nothing.
func (c *requestGroup) try(ctx context.Context, order ...int) (serial.End, error) {
	if _, err := c.fresh(ctx); err != nil {
		return serial.End{}, err
	}
	plays := make([]explore.Play, len(c.names))
	for _, request := range order {
		plays[request] = c.send(ctx, request)
	}
	return c.end(ctx, plays)
}
