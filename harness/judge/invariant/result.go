package invariant

import (
	"cmp"
	"hash/maphash"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// violation is a counterexample.
type violation = verdict.Violation

// checked is what one invariant has looked at and found.
type checked struct {
	harms    []string // of all violations, each once
	inTurn   []string // likewise, of those that no race explains
	routes   []string // likewise
	perRoute []int64
	mayFail  bool // one of them is more than a wrong answer

	looked     int64
	count      int64
	violations []violation       // smallest first, at most MaxViolations
	first      int64             // when the client had seen the earliest; 0 if only rows show it
	doubt      string            // something looked at could not be decided
	asked      bool              // that doubt only follows from a question about an answer
	questions  []result.Question // that doubt, if it is a question of its own
	disturbed  bool              // a busy machine, or the harness, has caused it
	skipped    string            // why nothing was looked at
	hidden     string            // why no run of this kind can show anything: then it is not judged, and the run may hold
	failedOpen int64             // see verdict.Finding
	byFault    map[int]verdict.FaultCounts
	keys       []uint64 // hashes of the keys that are accused
}

// countChecked counts one thing examined.
func (r *checked) countChecked() { r.looked++ }

// countCheckedIn counts one thing examined, also for each fault that struck it.
func (r *checked) countCheckedIn(faults []int) {
	r.countChecked()
	r.countPerFault(faults, func(t *verdict.FaultCounts) { t.Looked++ })
}

// addViolationIn keeps a counterexample, and counts it for each fault that struck what it is about.
func (r *checked) addViolationIn(faults []int, v violation) {
	r.addViolation(v)
	r.countPerFault(faults, func(t *verdict.FaultCounts) {
		t.Count++
		t.Example = cmp.Or(t.Example, v.Sentence)
	})
}

func (r *checked) countPerFault(faults []int, add func(*verdict.FaultCounts)) {
	if r.byFault == nil {
		r.byFault = map[int]verdict.FaultCounts{}
	}
	for _, id := range faults {
		t := r.byFault[id]
		t.Fault = id
		add(&t)
		r.byFault[id] = t
	}
}

// addViolation counts a counterexample. The smallest are kept, and of equal ones the first.
func (r *checked) addViolation(v violation) {
	r.count++
	r.mayFail = r.mayFail || !v.OfAnswer
	if !slices.Contains(r.harms, v.Harms) {
		r.harms = append(r.harms, v.Harms)
	}
	if v.InTurn && !slices.Contains(r.inTurn, v.Harms) {
		r.inTurn = append(r.inTurn, v.Harms)
	}
	v.InTurn = false
	if !slices.Contains(r.routes, v.Endpoint) {
		r.routes, r.perRoute = append(r.routes, v.Endpoint), append(r.perRoute, 0)
	}
	r.perRoute[slices.Index(r.routes, v.Endpoint)]++
	if v.Key != "" {
		r.keys = append(r.keys, maphash.Comparable(keySeed, name{key: v.Key, user: v.User, endpoint: v.Endpoint}))
	}
	if v.AtNS != 0 && (r.first == 0 || v.AtNS < r.first) {
		r.first = v.AtNS
	}
	at, _ := slices.BinarySearchFunc(r.violations, size(v)+1, func(kept violation, n int) int { return size(kept) - n })
	if at >= verdict.MaxViolations {
		return
	}
	r.violations = slices.Insert(r.violations, at, v)
	r.violations = r.violations[:min(len(r.violations), verdict.MaxViolations)]
}

var keySeed = maphash.MakeSeed()

// groupByCause marks each finding that accuses only keys that a worse one accuses too: both show the same mistake. keys are those of each finding.
func groupByCause(findings []verdict.Finding, keys [][]uint64) {
	for i := range keys {
		slices.Sort(keys[i])
		keys[i] = slices.Compact(keys[i])
	}
	accuses := func(worse, other []uint64) bool {
		return len(other) > 0 && !slices.ContainsFunc(other, func(key uint64) bool {
			_, found := slices.BinarySearch(worse, key)
			return !found
		})
	}
	for i := range findings {
		for worse := range i {
			if findings[worse].Cause == "" && accuses(keys[worse], keys[i]) {
				findings[i].Cause = findings[worse].Invariant
				break
			}
		}
	}
}

func size(v violation) int { return len(v.Ops) + len(v.Rows) }

// finish sets the finding's status. A doubt makes it inconclusive, unless there is a violation; a part of a history never
// shows that something holds.
func (r *checked) finish(f *verdict.Finding, partial string) {
	f.Looked, f.Count, f.Violations, f.FirstNS = r.looked, r.count, r.violations, r.first
	switch {
	case r.count > 0:
		f.Status, f.Why, f.Routes, f.PerRoute = result.Violated, r.doubt, r.routes, r.perRoute
		for i := range f.Violations {
			f.Violations[i].OfAnswer = !r.mayFail && r.doubt == "" && partial == ""
		}
	case r.doubt != "":
		f.Status, f.Why = result.Inconclusive, r.doubt
	case r.looked == 0 && r.hidden != "":
		f.Status, f.Why = result.NotJudged, r.hidden
	case r.looked == 0:
		f.Why = r.skipped
		if f.Why == "" {
			f.Why = "the run had no data for it"
		}
		if f.Claimed {
			f.Why = "the scenario claims it, but " + f.Why
		}
	case partial != "":
		f.Status, f.Why = result.Inconclusive, partial
	default:
		f.Status = result.Held
	}
}
