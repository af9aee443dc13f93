// Package duty derives, from what one execution does, what a test must do before a route can pass. It is pure.
package duty

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Kind names a duty, as the field untested of a target file does.
type Kind string

// The duties.
const (
	Retry      Kind = "retry"
	Race       Kind = "race"
	Wait       Kind = "wait"
	Failure    Kind = "failure"
	Job        Kind = "job"
	Worker     Kind = "worker"
	Takeover   Kind = "takeover"
	Pair       Kind = "pair"
	Neighbour  Kind = "neighbour"
	Timer      Kind = "timer"
	Limit      Kind = "limit"
	DelayedJob Kind = "delayed-job"
	Overlap    Kind = "overlap"
	File       Kind = "file"
	OneProcess Kind = "one-process"
	Replica    Kind = "replica"
)

// Execution is what the stages have seen one execution do.
type Execution struct {
	Effects   []string `json:"effects,omitempty"`    // one for each commit, call and message with work in it
	Repeats   bool     `json:"repeats,omitempty"`    // the route has no key, and may do its work again
	HasJob    bool     `json:"has_job,omitempty"`    // that does a part of the work
	ClaimEnds bool     `json:"claim_ends,omitempty"` // by itself, after a crash
	Shared    string   `json:"shared,omitempty"`     // a table in which it changes a row that another request can change too
	Consumes  bool     `json:"consumes,omitempty"`   // it begins with a message
	HasTimers bool     `json:"has_timers,omitempty"` // the project shows a scheduler, or the user has asked for all stages

	Stock  Stock    `json:"stock,omitzero"`
	Totals []string `json:"totals,omitempty"` // of a request that cannot be sent as a new operation; see Totals
	Delays []string `json:"delays,omitempty"` // the queues to which it adds a job that is due after the test
	Shown  Shown    `json:"-"`

	LeftTo []string `json:"left_to,omitempty"` // the workers that cannot run; any of its changes may be work for them

	IdleWorkers []string `json:"idle_workers,omitempty"` // they have done nothing for it, and may only be slow

	EndsInSilence bool `json:"ends_in_silence,omitempty"` // work follows the answer, and no queue shows its end

	Outwaits bool `json:"-"` // a duplicate polls for the first request, and no stage has seen it give up

	Gaps      []Gap      `json:"-"` // of all stages
	Obstacles []Obstacle `json:"obstacles,omitempty"`

	Settled []Duty `json:"-"` // of a saved test, which has passed without them; they keep their status
}

// Shown is what a stage after the check adds to an execution.
type Shown struct {
	Room
	LockedFirst []string `json:"locked_first,omitempty"` // the totals that it locks or changes at once, or only adds to
}

// With adds what another stage has shown.
func (s Shown) With(more Shown) Shown {
	return Shown{cmp.Or(s.Room, more.Room), slices.Concat(s.LockedFirst, more.LockedFirst)}
}

// Assumptions lists what all duties of an execution rest on. e may be nil.
func (e *Execution) Assumptions() (all []string) {
	if e == nil {
		return nil
	}
	if e.EndsInSilence {
		all = []string{"background work has ended when the service is silent; effects_within waits longer"}
	}
	return append(e.assumedOfLimit(), all...)
}

// Duty is something that a test must do.
type Duty struct {
	Kind   Kind   `json:"kind"`
	Text   string `json:"text"`
	Stage  string `json:"stage"` // that usually does it
	Status Status `json:"status"`
	Why    string `json:"why,omitempty"` // it is not done

	doubled  bool // see Raised
	isGap    bool
	sawHarm  bool
	closedBy Kind   // of a gap that a stage can close after all
	asks     string // in place of the usual question
	waiver   string // when to leave it untested, in place of the usual condition
}

// Status says what has become of a duty.
type Status string

// Only an open duty keeps a route from passing.
const (
	Open       Status = "open"
	Done       Status = "done"
	Declined   Status = "declined"
	OutOfReach Status = "out-of-reach" // no trial applies, such as one with room in a number that may be no limit
)

// Of lists the duties that apply to an execution.
func Of(e Execution) (duties []Duty) {
	add := func(applies bool, kind Kind, stage, text string) {
		d := Duty{Kind: kind, Text: text, Stage: stage, Status: Open, Why: e.whyOutOfReach(kind)}
		switch kind {
		case Limit:
			e.weighLimit(&d)
		case Pair:
			e.weighPair(&d)
		}
		if applies {
			duties = append(duties, d)
		}
	}
	once := len(e.Effects) > 0 && !e.Repeats
	add(once, Retry, "check", "a retry")
	add(once, Race, "explore", "two at once")
	add(once && e.meetsLimit(), Limit, "compete", "duplicates with room left in "+e.limited())
	add(once && e.Outwaits, Wait, "explore", "a duplicate that gives up waiting")
	add(once && len(e.Effects) > 1, Failure, "crash-points", fmt.Sprintf("failures between its %d effects", len(e.Effects)))
	add(once && e.HasJob, Job, "crash-points", "failures in its job")
	add(!e.Repeats && len(e.Delays) > 0, DelayedJob, "crash-points", "its delayed job in the "+strings.Join(e.Delays, " and the "))
	add(!e.Repeats && len(e.LeftTo) > 0, Worker, "crash-points", "the work that it may leave to "+strings.Join(e.LeftTo, " or "))
	add(once && e.ClaimEnds, Takeover, "stalled-worker", "a request that outlives its claim")
	add(once && e.Consumes, Neighbour, "crash-points", "a failure beside other messages")
	shared := e.sharedTable()
	add(shared != "", Pair, "compete", "another request on its row of "+shared)
	add(len(e.Effects) > 0 && e.HasTimers, Timer, "timers", "the work of its timers")
	if once && len(e.IdleWorkers) > 0 {
		duties = append(duties, dutyOfIdle(e.IdleWorkers))
	}
	duties = append(duties, e.dutiesOfGaps()...)
	for i, d := range duties {
		if at := slices.IndexFunc(e.Settled, func(s Duty) bool { return s.Kind == d.Kind && s.Text == d.Text }); at >= 0 {
			duties[i].Status, duties[i].Why = e.Settled[at].Status, e.Settled[at].Why
		}
	}
	return duties
}

// SawHarm reports whether a trial has shown harm that the test cannot confirm.
func (d Duty) SawHarm() bool { return d.sawHarm }

// WhyOpen says why a duty is open although its stage has run.
func (d Duty) WhyOpen() string {
	if d.Kind == Wait {
		return "the duplicate was still waiting when its time was over. Let it give up within seconds in tests, as with start.env"
	}
	return "it has not reached that part of the work"
}

// Question says what would close an open duty.
func (d Duty) Question() result.Question {
	if d.doubled {
		return result.Question{
			Kind:  result.OpenDuty,
			Text:  "Only a limit stops a duplicate: " + d.Why + ". For a verdict, begin with enough for two executions.",
			Fixes: []result.Fix{{If: "there is never room for two, or the work may repeat", Field: result.FieldUntested, Value: string(d.Kind), List: true}},
		}
	}
	text := fmt.Sprintf("The test has not tried %s. That needs the stage %s, but %s.", d.Text, d.Stage, d.Why)
	if d.isGap {
		text = fmt.Sprintf("The test has not tried %s, since %s.", d.Text, d.Why)
	}
	return result.Question{
		Kind:  result.OpenDuty,
		Text:  cmp.Or(d.asks, text),
		Fixes: []result.Fix{{If: cmp.Or(d.waiver, "you need no verdict on that"), Field: result.FieldUntested, Value: string(d.Kind), List: true}},
	}
}
