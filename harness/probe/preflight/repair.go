package preflight

import (
	"cmp"
	"context"
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file tries repairs. A repair changes a copy of the target file's text, and counts only if two fresh requests then
// get through. The file itself changes only after that. repairs.go lists what is tried.

// Repair is a change of a target file that gets the first requests through.
type Repair struct {
	Why  string // what was seen, as a sentence
	Line string // what the file gets; "" if the test only begins again

	Profile string // that the line names; "" for other repairs

	edit edit
	// proof says whether a successful request was also executed. It is nil if the repair leaves the operation as it is.
	proof func(first, this execution) bool
	// varies says that the repair changes a value of the request. The request as it was must run first, to be compared.
	varies bool
	// guessed says that nothing in the refusal points at the repair. It counts only if the request still fails without it.
	guessed bool
	// inPlace says that the repair only writes down a store which the test has supplied already.
	inPlace bool
	// number is the whole number that the repair varies, and raise adds one to it instead. raise is nil for other values.
	number int
	raise  edit
}

// WritesNothing reports whether the test only begins again.
func (r Repair) WritesNothing() bool { return r.Line == "" }

// fits reports whether the repair can be written into a file of this form.
func (r Repair) fits(file string) bool {
	data, err := specfile.Read(file)
	_, done := r.edit(file, string(data))
	return err == nil && done
}

// Write changes a target file. Repairs are written in their order.
func (r Repair) Write(file string) error {
	if r.WritesNothing() {
		return nil
	}
	data, err := specfile.Read(file)
	if err != nil {
		return err
	}
	text, done := r.edit(file, string(data))
	if !done {
		return cannotEdit(file, r.Line)
	}
	return save(file, text)
}

// execution is what a successful request has changed.
type execution struct {
	key     string
	changes []effect.Change
}

// doesTheSame is true if a request has changed each table that the first one has. A service may answer with success to
// a value that it does not know, and do nothing.
func doesTheSame(first, this execution) bool {
	return len(first.changes) > 0 && !slices.ContainsFunc(first.changes, func(wanted effect.Change) bool {
		return !slices.ContainsFunc(this.changes, func(c effect.Change) bool { return c.Store == wanted.Store && c.Table == wanted.Table })
	})
}

// savesItsKey is true if a request has saved its key. A request that is turned away may still be counted somewhere.
func savesItsKey(_, this execution) bool {
	return slices.ContainsFunc(this.changes, func(c effect.Change) bool {
		return strings.Contains(c.Row+string(c.New), target.Token(this.key))
	})
}

// Bounds of the search for repairs.
const (
	mostRepairs  = 4 // of one file
	mostTestbeds = 2*mostWays + mostRepairs
)

// trials try repairs on testbeds of their own. Repairs that change only the request share one.
type trials struct {
	pool       *pool.Pool
	file, dir  string
	keptValues bool  // the testbed of the check has kept the values of statements
	downloads  *bool // start.downloads, which a flag may have set
	opened     int
	err        error // of closing a testbed
	asGiven    bool  // one request is enough, since the test can rewind

	unopened func(target.Target, error) // is told of a start that has failed, while dir has its logs; may be nil

	furthest *refusal // after the most repairs that have changed the answer; nil for none
	tried    []Repair // these repairs

	lease *pool.Lease // nil if none is open
	ops   operation.Runner
	first *execution // on that testbed; nil before it
}

// findRepairs returns the repairs that together get two fresh requests through; nil if none do.
func (t *trials) findRepairs(ctx context.Context, r *refusal) (found []Repair, _ error) {
	data, err := specfile.Read(t.file)
	if err != nil || r.target.Running() {
		return nil, nil // the target has no file, or the requests and rows that we make up could do harm
	}
	text := string(data)
	t.asGiven = r.target.MayRewind() && !r.afterSuccess
	if r.lacksValues() && !t.keptValues {
		_, r = t.try(ctx, text, nil)
	}
	if r != nil {
		found = t.search(ctx, text, r, nil)
	}
	t.close(ctx)
	return found, errors.Join(t.err, os.RemoveAll(t.dir))
}

// firstThatWorks returns one of some repairs with which two fresh requests get through; nil for none.
func (t *trials) firstThatWorks(ctx context.Context, text string, offers []Repair) []Repair {
	defer os.RemoveAll(t.dir)
	defer t.close(ctx)
	for _, repair := range offers {
		if edited, done := repair.edit(t.file, text); done {
			if works, _ := t.try(ctx, edited, repair.proof); works {
				return []Repair{repair}
			}
		}
	}
	return nil
}

// withProgress replaces the explanation of the first refusal, if some repairs have led to another one.
func (t *trials) withProgress(first *refusal, why string) string {
	if t.furthest == nil || why == "" {
		return why
	}
	var lines []string
	for _, repair := range t.tried {
		lines = append(lines, repair.Why+" Write "+repair.Line+".")
	}
	return strings.Join(lines, " ") + " That is not enough, though. " + t.furthest.diagnosis() + t.furthest.seedProposal() +
		cmp.Or(t.furthest.dataProposal(), first.dataProposal()) + t.furthest.quotes()
}

// search returns the repairs that were made before a refusal, and those that get the request through.
func (t *trials) search(ctx context.Context, text string, r *refusal, made []Repair) []Repair {
	for _, offer := range repairs {
		for _, repair := range offer(r) {
			edited, done := repair.edit(t.file, text)
			if !done || edited == text || ctx.Err() != nil {
				continue
			}
			if repair.varies && t.first == nil {
				if _, again := t.try(ctx, text, nil); again == nil || t.first == nil {
					return nil // the refusal does not repeat itself
				}
			}
			works, next := t.try(ctx, edited, repair.proof)
			if works && repair.guessed && t.worksTwice(ctx, text, repair.proof) {
				repair = Repair{Why: "A " + r.target.Words().Request + " did not get through, but later ones did. The test begins again."}
			}
			all := append(slices.Clone(made), repair)
			if works {
				return all
			}
			if next == nil || repair.varies || len(all) == mostRepairs {
				continue
			}
			if next.err == nil && len(all) > len(t.tried) && (next.answer.Status != r.answer.Status || next.storeError != r.storeError) {
				t.furthest, t.tried = next, all
			}
			if all = t.search(ctx, edited, next, all); all != nil { // the request may have met the next obstacle
				return all
			}
		}
	}
	return nil
}

// worksTwice sends two requests even if the test can rewind. Without an id, the first may work and the second look like its duplicate.
func (t *trials) worksTwice(ctx context.Context, text string, proof func(first, this execution) bool) bool {
	defer func(usual bool) { t.asGiven = usual }(t.asGiven)
	t.asGiven = false
	works, _ := t.try(ctx, text, proof)
	return works
}

// parse reads an edited text of the target file.
func (t *trials) parse(text string) (target.Target, error) {
	repaired, err := target.Parse(t.file, []byte(text))
	if err != nil {
		return repaired, err
	}
	repaired.Start.Downloads = t.downloads
	return repaired.With(scenarios.Scenario{}.Subject, "")
}

// try sends two fresh requests as the text of a target file says. The refusal is nil if neither was refused.
func (t *trials) try(ctx context.Context, text string, proof func(first, this execution) bool) (works bool, _ *refusal) {
	repaired, err := t.parse(text)
	if err != nil || !t.open(ctx, repaired) {
		return false, nil
	}
	c := newCheck(t.ops, operation.Experiment)
	c.Target, c.Contract = repaired, repaired.StatedContract()
	c.endpoint, _ = repaired.Endpoint(contract.ServiceRoute)
	for n := range 2 {
		if n > 0 && t.asGiven {
			break
		}
		var key string
		var refused *refusal
		if t.asGiven {
			key, refused = c.sendPlain(ctx, c.Bed.URLs()[0])
		} else {
			key, _, refused = c.sendFresh(ctx, c.Bed.URLs()[0], n > 0)
		}
		if refused != nil {
			return false, refused
		}
		ended, err := t.ops.End(ctx, operation.Experiment, operation.Sent{Executed: true})
		if err != nil {
			return false, nil
		}
		this := execution{key, ended.Window.Changes}
		if t.first == nil {
			t.first = &this
		}
		if proof != nil && !proof(*t.first, this) {
			return false, nil
		}
	}
	return true, nil
}

// open reports whether there is a testbed for a target. A repair with which the service does not start is of no use.
func (t *trials) open(ctx context.Context, repaired target.Target) bool {
	ofTestbed := func(t target.Target) []any { return []any{t.Start, t.EnvFile, t.Reset, t.Setup} }
	if t.lease != nil && reflect.DeepEqual(ofTestbed(t.lease.Target), ofTestbed(repaired)) {
		return true
	}
	t.close(ctx)
	if t.opened++; t.opened > mostTestbeds || os.MkdirAll(t.dir, 0o755) != nil {
		return false
	}
	needs := ownTestbed(repaired, t.dir)
	needs.Replicas = 1
	started := time.Now()
	lease, err := t.pool.Borrow(ctx, needs)
	if err != nil {
		if t.unopened != nil {
			t.unopened(repaired, err)
		}
		return false
	}
	t.lease, t.ops = lease, operation.New(lease.Testbed)
	t.ops.Observe(ctx, started)
	return true
}

func (t *trials) close(ctx context.Context) {
	if t.lease != nil {
		t.err = errors.Join(t.err, t.ops.Close(ctx), t.lease.End(ctx, pool.Spoilt))
	}
	t.lease, t.ops, t.first = nil, nil, nil
}
