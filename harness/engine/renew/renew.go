// Package renew finds out by experiment how a test gets its next operation. The user's own request is the reference: a
// way counts only if its operations do the same work. harness/engine/operation/README.md lists the ways.
package renew

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Options may all be left out.
type Options struct {
	// First makes a key and sends the request, until one has succeeded. An error ends the experiment.
	First func(context.Context, *service.Client) (key string, a service.Answer, err error)
	// Succeeded sees the open window of the first success, before its repetition. An error ends the experiment.
	Succeeded func(context.Context, operation.Runner, service.Answer) error
	// StartCalls are the kinds of calls that a process makes without the request. No way needs to make them again.
	StartCalls []string
	// Variants are the target with one value generated for each operation. One of them may name the key.
	Variants []Variant
	// Refused is told why the service has refused a second operation. If it returns true, the experiment ends.
	Refused func(service.Answer, error) (repaired bool)
	// Found is told which variant makes the work happen again. The experiment ends there.
	Found func(variant int)
}

// Why an experiment has chosen nothing.
var (
	ErrRefused = errors.New("the first request did not succeed")
	ErrEnded   = errors.New("the target file is about to change")
	ErrOnce    = errors.New("the request does its work only once")
)

// Why a way can stop working during a test.
const (
	Refuses = "The service refuses new operations after some of them."
	Limits  = "The rate limit of the service leaves too few requests."
)

// MayHelp reports whether a rewind may end a refusal. It renews a token only by a log-in.
func MayHelp(t target.Target, status int) bool {
	return status != http.StatusUnauthorized || len(t.Setup) > 0
}

// Choose sets the way of a target, before a runner has sent any request. It does nothing if the way is known.
func Choose(ctx context.Context, ops operation.Runner, o Options) error {
	bed := ops.Testbed()
	if !bed.Target.MayRewind() || len(bed.Replicas) == 0 { // a handler inside go test cannot start again
		return nil
	}
	e := experiment{Options: o, bed: bed, ops: operation.NewChooser(bed)}
	e.ops.Expect(operation.Waits{Allowance: ops.Waits().Allowance, Limits: ops.Waits().Limits})
	defer func() { ops.Expect(e.ops.Waits()) }()
	return bed.Target.Renewal().Choose(func() (renewal.Way, error) {
		e.noCheckpoint = e.ops.Checkpoint(ctx) // that matters only if the test must rewind
		defer e.ops.Observe(ctx, time.Now()).Close()
		w, err := e.choose(ctx)
		if err == nil {
			err = e.ops.Keeper().Revive(ctx, 1)
		}
		if err == nil {
			w, err = e.ops.Choose(ctx, w)
		}
		return w, cmp.Or(ctx.Err(), e.ops.Limited(), err)
	})
}

type experiment struct {
	Options
	bed          *testbed.Testbed
	ops          operation.Chooser
	noCheckpoint error

	first sample // the reference
	given bool   // it was the user's request, with its key

	needsAll bool // an operation is of no use without all wanted marks
}

func (e *experiment) choose(ctx context.Context) (renewal.Way, error) {
	t := e.bed.Target
	stated := t.Renewal().Way()
	e.given = stated.Identical || t.Key.Value != "" && len(t.Evidence.Sources()) == 0 // evidence is found by new keys
	e.first = e.send(ctx, t, renewal.Way{Identical: e.given}, nil)
	if e.given && !stated.Identical && e.first.err == nil && len(e.first.work) == 0 {
		// The request may have run in these data already, or its key may be only an example.
		if other := e.send(ctx, t, renewal.Way{}, nil); !e.first.succeeded() || len(other.work) > 0 {
			e.first, e.given = other, false
		}
	}
	switch {
	case stated.Identical && e.first.err == nil && e.findKey(ctx):
		return stated, ErrEnded
	case !e.first.succeeded():
		return stated, ErrRefused
	case stated.Identical:
		stated.Why = "the " + t.Words().Request + " is sent as it is"
	case stated.Rewinds:
		stated.Why = "the target file says so"
	default:
		return e.tryNewKeys(ctx)
	}
	return e.proveRewind(ctx, stated)
}

// tryNewKeys keeps the data if a new key makes the same work happen again, and nothing runs out. Then operations can
// meet each other, which shows further mistakes.
func (e *experiment) tryNewKeys(ctx context.Context) (renewal.Way, error) {
	t, work := e.bed.Target, e.first.marks.places()
	next := e.send(ctx, t, renewal.Way{}, work)
	w := renewal.Way{Rewinds: true, NoLoad: true}
	switch scarce := Scarce(e.first.changes, next.changes); {
	case e.ops.Limited() != nil:
		return w, e.ops.Limited()
	case !next.succeeded() && e.Refused != nil && e.Refused(next.answer, next.err):
		return w, ErrEnded
	case !next.succeeded():
		w.Why = "the " + t.Words().Request + " works only once"
		if next.err == nil && slices.ContainsFunc(e.first.changes, duty.UsesUp) {
			third := e.send(ctx, t, renewal.Way{}, work)
			w.UsedUp = renewal.RefusalOf(next.answer.Status, serial.Lasting(next.answer.Body), serial.Lasting(third.answer.Body))
		}
	case scarce != "":
		w.Why = scarce + " would run out"
		if !next.does(work) && e.isOnceForProcess(ctx, next) { // later operations need not repeat that part
			e.first.marks = e.first.marks.where(func(k mark) bool { return k.table == "" || next.marks[mark{table: k.table}] })
		}
	case next.does(work), e.isOnceForProcess(ctx, next):
		e.ops.Expect(operation.Waits{Usual: duty.UsualOf(e.first.changes, next.changes)})
		return renewal.Way{}, nil
	default:
		w.Why = "a second " + t.Words().Request + " does not change " + strings.Join(work.without(next.marks).tables(), ", ") + " as the first does"
		w.NoLoad = len(next.work) == 0
		return e.proveRewind(ctx, w)
	}
	w, err := e.proveRewind(ctx, w)
	if errors.Is(err, ErrOnce) && (!next.succeeded() || next.does(work)) { // new keys are left, for as long as they work
		return renewal.Way{}, nil
	}
	return w, err
}

// isOnceForProcess reports whether the data do not explain what a second operation has left out. A process fetches a
// token only once, and a timer may have run during the first request.
func (e *experiment) isOnceForProcess(ctx context.Context, next sample) bool {
	if e.noCheckpoint != nil {
		return false
	}
	again := e.send(ctx, e.bed.Target, renewal.Way{Rewinds: true, Identical: e.given}, e.first.marks)
	repeatable := e.first.marks.places().within(again.marks)
	return len(repeatable) > 0 && (len(again.work) > 0 || len(e.first.work) == 0) && next.does(repeatable)
}

// proveRewind completes a way that rewinds, with the cheapest means by which the request does the same again. A new key
// comes first, because no process can remember it.
func (e *experiment) proveRewind(ctx context.Context, w renewal.Way) (renewal.Way, error) {
	if e.noCheckpoint != nil {
		return w, fmt.Errorf("%w, and its data could not be saved: %w", ErrOnce, e.noCheckpoint)
	}
	t, wanted := e.bed.Target, e.first.marks
	ways := candidates(w, e.given)
	tried := make([]sample, len(ways))
	for i, way := range ways {
		if way.Restarts && (i == 0 || !ways[i-1].Restarts) {
			if err := e.ops.CheckRestart(ctx, wanted.tables()); err != nil {
				return w, err
			}
		}
		if tried[i] = e.send(ctx, t, way, wanted); tried[i].does(wanted) {
			return way, nil
		}
	}
	// The last way repeats the first operation in all that the test controls. What no way has repeated is left to chance.
	last, unseen := tried[len(tried)-1], wanted.places()
	for _, o := range tried {
		unseen = unseen.without(o.marks)
	}
	wanted = wanted.where(func(k mark) bool { return last.marks[k] || k.detail == "" && !unseen[k] })
	for i, way := range ways {
		if way.Unseen = unseen.tables(); tried[i].does(wanted) && (len(wanted.places()) > 0 || len(unseen) == 0) {
			return way, nil
		}
	}
	return w, e.explain(last)
}

// candidates lists the ways to try, the cheapest first. given says that the user's own key works.
func candidates(least renewal.Way, given bool) (ways []renewal.Way) {
	for _, restarts := range []bool{false, true} {
		for _, identical := range []bool{false, true} {
			if w := least; (restarts || !w.Restarts) && (identical && given || !identical && !w.Identical) {
				w.Restarts, w.Identical, w.NoLoad = restarts, identical, w.NoLoad || identical || restarts
				ways = append(ways, w)
			}
		}
	}
	return ways
}

func (e *experiment) explain(last sample) error {
	then := "left out its work"
	if last.err != nil {
		then = "failed: " + last.err.Error()
	} else if !last.succeeded() {
		then = "got " + last.answer.String()
	}
	where := "A worker may remember it, or a token may have expired"
	if lacks := e.ops.NotRewound(); len(lacks) > 0 {
		where = "The test cannot rewind " + strings.Join(lacks, " and ")
	} else if last.err != nil { // the rewind itself may have failed
		return fmt.Errorf("%w: with the same data and new server processes it %s", ErrOnce, then)
	}
	return fmt.Errorf("%w: with the same data and new server processes it %s. %s. "+
		"Write {{unique}} in the value that names the operation, or let setup create what it needs", ErrOnce, then, where)
}

// findKey looks for the value whose change makes the work happen again, for as often as a test needs it. If the request
// has run in these data already, that is any work that a repetition leaves out.
func (e *experiment) findKey(ctx context.Context) (found bool) {
	wanted := e.first.marks
	if len(e.first.work) == 0 {
		if wanted = (marks{}); len(e.bed.Target.Data) == 0 {
			return false
		}
	}
	e.needsAll = true
	defer func() { e.needsAll = false }()
	for i, v := range e.Variants {
		if e.countsRows(ctx, v, wanted) {
			continue
		}
		t := v.Target
		one := e.send(ctx, t, renewal.Way{}, wanted)
		if !one.does(wanted) || len(one.work) == 0 || onlyOverwrites(one.changes) {
			continue
		}
		if len(wanted) == 0 && e.first.marks.covers(one.work) { // the request does all that each time
			continue
		}
		if len(wanted) > 0 {
			if two := e.send(ctx, t, renewal.Way{}, wanted); !two.does(wanted) || Scarce(one.changes, two.changes) != "" {
				continue
			}
		}
		e.Found(i)
		return true
	}
	return false
}
