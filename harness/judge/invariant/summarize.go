package invariant

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// slots is how many parts the time axis has at most.
const slots = 60

// Summarize reads the history once more and fills what a report shows beside run's verdict: counts, the time axis, the operations
// behind the counterexamples, faults and recovery. Damage ends it quietly: Judge has reported it.
func Summarize(in Input, run *verdict.Run) {
	t := newTotals(in)
	for range t.operations(in.Operations) {
	}
	for range t.events(in.Events) {
	}
	t.sum()
	t.fill(in, run)
}

// JudgeRun is Judge and Summarize, and reads the plan and the history once for both. What it reads a second time is for counterexamples only.
func JudgeRun(in Input, run *verdict.Run) {
	t := newTotals(in)
	watched := in
	watched.Operations, watched.Events = first(t.operations(in.Operations), in.Operations), first(t.events(in.Events), in.Events)
	ix := newIndex(watched)
	var summing sync.WaitGroup
	summing.Go(t.sum)
	run.Verdict = judge(watched, ix)
	summing.Wait()
	t.fill(in, run)
}

// first is one sequence the first time it is ranged over, and rest from then on.
func first[T any](once, rest iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		seq := once
		once = rest
		seq(yield)
	}
}

func newTotals(in Input) *totals {
	return &totals{contract: in.Contract, places: map[name]int32{}, answers: answerCache{contract: in.Contract}, counts: verdict.Counts{Answers: map[string]int64{}}}
}

// sum computes what does not depend on the verdict. From then on nothing needs the maps from operations to keys and endpoints.
func (t *totals) sum() {
	t.places, t.keyOf, t.endpoints.ofOp = nil, keyIndex{}, keyIndex{}
	t.counts.NotBegun = max(0, t.planned-t.counts.Operations)
	t.slots = t.timeline()
	t.table = t.endpoints.table(&t.marks, &t.endings)
	if len(t.faults) == 0 {
		t.marks = marks{} // the rules need the memory
	}
}

func (t *totals) fill(in Input, run *verdict.Run) {
	run.Counts, run.Timeline, run.Endpoints, run.Cases = t.counts, t.slots, t.table, counterexampleOperations(in, run.Verdict)
	run.Faults, run.Windows = t.faults, t.faultTable(run.Verdict)
	t.countRefusalsAsErrors(in)
	addHarms(run.Endpoints, in.Contract, run.Verdict.Findings)
	run.Counts.Keys = keysOfRoutes(run.Endpoints, run.Counts.Keys)
	run.Late, run.Failures = t.late, t.failures.table()
	run.Recovery = nil // for readers of run.json from before it had windows
	for _, w := range run.Windows {
		if w.UntilNS != 0 {
			name := strings.TrimSpace(w.Kind + " on " + w.On)
			run.Recovery = append(run.Recovery, verdict.Recovery{Fault: w.Fault, Name: name, Unsettled: w.Unsettled, Longest: w.Longest})
		}
	}
}

// operations passes a plan on and sums it up on the way.
func (t *totals) operations(seq iter.Seq2[history.Operation, error]) iter.Seq2[history.Operation, error] {
	return func(yield func(history.Operation, error) bool) {
		for o, err := range seq {
			if err == nil {
				t.addOperation(&o)
			}
			if !yield(o, err) || err != nil {
				return
			}
		}
		t.places = nil // the attempts need the memory
	}
}

// events passes a history on and sums it up on the way.
func (t *totals) events(seq iter.Seq2[history.Event, error]) iter.Seq2[history.Event, error] {
	return func(yield func(history.Event, error) bool) {
		for e, err := range seq {
			switch {
			case err != nil:
			case e.Attempt != nil:
				t.addAttempt(e.Attempt)
			case e.Fault != nil:
				t.faults = append(t.faults, *e.Fault)
			case e.Note != nil && e.Note.Kind == history.NoteSentLate:
				t.late = append(t.late, e.Note.Text)
			}
			if !yield(e, err) {
				return
			}
		}
	}
}

// totals sums a run up: counts, the times of each key, and one mark for each attempt.
type totals struct {
	contract contract.Contract
	counts   verdict.Counts
	planned  int64 // operations
	failures failures
	answers  answerCache
	places   map[name]int32 // of keys
	keyOf    keyIndex
	routeOf  keyIndex // places in contract.Routes; only if the contract has controls
	keys     []keyTimes
	marks    marks
	endings  outcomeNames
	slots    []verdict.Slot
	table    []verdict.Endpoint
	faults   []history.Fault
	late     []string // why the latencies are doubtful

	endpoints endpoints
}

// keyIndex holds the places in totals.keys of operations, whose ids are dense, as a rule, and in order; -1 without a key.
type keyIndex struct {
	dense []int32
	rest  map[int64]int32
}

func (p *keyIndex) put(id int64, place int32) {
	switch {
	case id == int64(len(p.dense))+1:
		p.dense = append(p.dense, place)
		return
	case p.rest == nil:
		p.rest = map[int64]int32{}
	}
	p.rest[id] = place
}

func (p *keyIndex) of(id int64) int32 {
	if place, ok := p.rest[id]; ok {
		return place
	}
	if id < 1 || id > int64(len(p.dense)) {
		return -1
	}
	return p.dense[id-1]
}

// keyTimes is when a key was first sent and when it was settled.
type keyTimes struct {
	first, final int64
}

// outcomeNames are the ways in which attempts ended, as reports name them: there are few.
type outcomeNames []string

func (e *outcomeNames) place(name string) uint8 {
	i := slices.Index(*e, name)
	if i < 0 {
		i = len(*e)
		*e = append(*e, name)
	}
	return uint8(i)
}

func (t *totals) addOperation(o *history.Operation) {
	t.planned++
	t.endpoints.add(t.contract, o)
	if len(t.contract.Meanings.Controls) > 0 {
		t.routeOf.put(o.ID, int32(slices.IndexFunc(t.contract.Routes, func(r contract.Route) bool { return r.ID == o.ControlRoute() })))
	}
	if o.Key == "" {
		t.keyOf.put(o.ID, -1)
		return
	}
	n := name{key: o.Key, user: o.User, endpoint: o.Route}
	place, ok := t.places[n]
	if !ok {
		place = int32(len(t.keys))
		t.places[n] = place
		t.keys = append(t.keys, keyTimes{first: forever, final: forever})
	}
	t.keyOf.put(o.ID, place)
}

// controlRoute is the route whose controls apply to an operation; "" if there is none.
func (t *totals) controlRoute(op int64) string {
	if place := t.routeOf.of(op); place >= 0 {
		return t.contract.Routes[place].ID
	}
	return ""
}

// ending says how an attempt has ended, as reports name it, and what its answer means.
func (t *totals) ending(a *history.Attempt) (string, contract.Reading) {
	if a.Outcome != history.Returned {
		return string(a.Outcome), contract.Reading{}
	}
	read := t.answers.read(received(t.controlRoute(a.Op), a))
	if contract.RateLimited(a.Status, read.Answer) {
		return "rate-limited", read
	}
	return cmp.Or(string(read.Answer), "unknown"), read
}

// addFailure lists an attempt, unless it has succeeded.
func (t *totals) addFailure(a *history.Attempt, ended string, read contract.Reading, refused bool) {
	if a.Outcome != history.Returned || a.Status >= http.StatusBadRequest || read.Status >= http.StatusBadRequest {
		t.failures.add(a, ended, refused || IsError(a, read))
	}
}

func (t *totals) addAttempt(a *history.Attempt) {
	t.counts.Attempts++
	ended, read := t.ending(a)
	switch a.Outcome {
	case history.Returned:
		t.counts.Returned++
		t.counts.Answers[ended]++
	case history.Lost:
		t.counts.Lost++
	case history.Unsent:
		t.counts.Unsent++
	case history.Cut:
		t.counts.Cut++
	}
	t.addFailure(a, ended, read, false)
	if a.N == 1 {
		t.counts.Operations++
		t.endpoints.begin(a.Op)
	}
	place := t.keyOf.of(a.Op)
	t.marks.add(mark{
		done: a.DoneNS, took: a.DoneNS - a.SentNS, ended: t.endings.place(ended), status: int16(read.Status), replica: int16(a.Replica), key: place, bad: isServerError(a) || read.Status >= 500,
		endpoint: t.endpoints.ofOp.of(a.Op), late: a.SentNS - a.IntendedNS, timed: HasResponseTime(a) && !a.Settle, isError: IsError(a, read),
	})
	t.endpoints.count(a.Op, place >= 0 && t.keys[place].first == forever, IsError(a, read))
	if place >= 0 {
		k := &t.keys[place]
		t.counts.Keys += int64(ones(k.first == forever))
		k.first = min(k.first, a.SentNS)
		if read.Answer.Final() {
			k.final = min(k.final, a.DoneNS)
		}
	}
}

// timeline divides the run into equal slots by the end of its attempts. An attempt that was not sent, or not whole, says nothing about the server's speed.
func (t *totals) timeline() (list []verdict.Slot) {
	if t.marks.rows.Len() == 0 {
		return nil
	}
	width := max(t.marks.last/slots+1, int64(time.Millisecond))
	for from := int64(0); from <= t.marks.last; from += width {
		list = append(list, verdict.Slot{AtNS: from, ForNS: width, Ended: map[string]int64{}})
	}
	slotOf := func(ns int64) int { return int(min(max(ns, 0)/width, int64(len(list)-1))) }
	for m := range t.marks.all() {
		list[slotOf(m.done)].Ended[t.endings[m.ended]]++
		sent := &list[slotOf(m.done-m.took)]
		sent.Late = max(sent.Late, time.Duration(m.late))
	}
	took := func(m mark) (int, int64, bool) {
		ended := t.endings[m.ended]
		return slotOf(m.done), m.took, ended != string(history.Unsent) && ended != string(history.Cut)
	}
	for i, times := range t.marks.group(len(list), took) {
		if len(times) > 0 {
			slices.Sort(times)
			list[i].P50, list[i].Max = time.Duration(times[(len(times)-1)/2]), time.Duration(times[len(times)-1])
		}
	}
	due := func(m mark) (int, int64, bool) { return slotOf(m.done - m.took - m.late), m.took + m.late, m.timed }
	for i, times := range t.marks.group(len(list), due) {
		list[i].Due.Count = int64(len(times))
		list[i].Due.P50, list[i].Due.P99 = stats.Observed(times)
	}
	return list
}
