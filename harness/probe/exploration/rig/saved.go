package rig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// FileFacts is the file with the facts of an exploration.
const FileFacts = "facts.json.gz"

// Entry is one line of that file. It has one kind of facts.
type Entry struct {
	Testbed int64 `json:"testbed"` // a file may have the facts of several

	Schedule *invariant.ScheduleFacts `json:"schedule,omitempty"`
	Group    []string                 `json:"group,omitempty"`  // these requests run together from here on
	Serial   *serial.End              `json:"serial,omitempty"` // of one of their serial orders

	Whole      *invariant.ExplorationFacts `json:"whole,omitempty"` // after each search
	OneProcess bool                        `json:"one_process,omitempty"`

	Unproved  []string `json:"unproved,omitempty"`  // with Whole: checks whose failure new processes have not confirmed
	Withheld  []string `json:"withheld,omitempty"`  // with Whole: its own failed checks that may rest on the twin of a worker
	Withdrawn string   `json:"withdrawn,omitempty"` // a check whose failures in this group have not come again in the same order

	TooRedacted bool `json:"too_redacted,omitempty"` // the real values had another verdict than this file
}

// Rejudged is what the saved facts of an exploration show.
type Rejudged struct {
	searches []rejudgedSearch
	damage   []string
	answered func(result.Question) bool // may be nil
}

type rejudgedSearch struct {
	invariant.Judgement
	group     []string
	schedules int
}

// Rejudge judges the facts in the directory of an exploration.
func Rejudge(dir string) Rejudged { return RejudgeDeclared(dir, func(*effect.Declared) {}) }

// RejudgeDeclared is Rejudge with other declarations.
func RejudgeDeclared(dir string, declare func(*effect.Declared)) Rejudged {
	return rejudge(context.Background(), dir, declare)
}

// rejudge leaves out the rest of the facts when ctx ends.
func rejudge(ctx context.Context, dir string, declare func(*effect.Declared)) (r Rejudged) {
	path, wholes := filepath.Join(dir, FileFacts), map[int64]Entry{}
	tooRedacted := false
	err := journal.Read(path, func(e Entry) {
		tooRedacted = tooRedacted || e.TooRedacted
		if e.Whole != nil {
			wholes[e.Testbed] = e
		}
	})
	if tooRedacted {
		err = errors.New("its verdict depends on a value that was redacted")
	}
	if err != nil {
		return Rejudged{damage: []string{"the saved result could not be judged again: " + err.Error()}}
	}
	guesses := savedGuesses(dir)
	controls := map[int64]*effect.Model{}
	for id, e := range wholes {
		guesses.DeclareAnswers(&e.Whole.Contract.Meanings)
		if e.Whole.Effects != nil {
			declare(&e.Whole.Effects.Declared)
			guesses.DeclarePlaces(&e.Whole.Effects.Declared)
		}
		controls[id] = effect.Classify(*cmp.Or(e.Whole.Effects, &effect.Facts{}))
	}
	var orders serial.Orders
	var added effect.Declared // the ends of serial comparisons were saved without the places that were excluded then
	declare(&added)
	accounted := map[int64]bool{}
	r.searches = []rejudgedSearch{{}}
	_ = journal.Read(path, func(e Entry) { // it was read a moment ago
		whole, search := wholes[e.Testbed], &r.searches[len(r.searches)-1]
		switch {
		case ctx.Err() != nil:
		case whole.Whole == nil: // its search did not end, which the result says
		case e.Group != nil:
			orders, r.searches = serial.Orders{}, append(r.searches, rejudgedSearch{group: e.Group})
		case e.Withdrawn != "":
			search.Violated = slices.DeleteFunc(search.Violated, func(v schedule.Violation) bool { return v.Invariant == e.Withdrawn })
		case e.Serial != nil:
			exclude(added.NotCompared, e.Serial)
			orders.Add(*e.Serial)
		case e.Whole != nil:
			if e.Whole.Effects != nil {
				declare(&e.Whole.Effects.Declared)
			}
			j := invariant.JudgeExploration(*e.Whole)
			j.Violated = slices.DeleteFunc(j.Violated, func(v schedule.Violation) bool { return slices.Contains(e.Withheld, v.Invariant) })
			if accounted[e.Testbed] { // each search of a testbed saves its controls again
				j.Ledger = nil
			}
			accounted[e.Testbed] = true
			search.add(j, e.OneProcess)
		case e.Schedule != nil:
			exclude(added.NotCompared, e.Schedule.End)
			j := invariant.JudgeSchedule(whole.Whole.Contract, controls[e.Testbed], *e.Schedule)
			if end := e.Schedule.End; end != nil {
				_, violated := invariant.JudgeSerial(&orders, *end, search.group)
				j.Violated = append(j.Violated, violated...)
			}
			j.Violated = slices.DeleteFunc(j.Violated, func(v schedule.Violation) bool { return slices.Contains(whole.Unproved, v.Invariant) })
			search.add(j, whole.OneProcess)
			search.schedules++
		}
	})
	return r
}

// add keeps the first violation of each rule.
func (s *rejudgedSearch) add(j invariant.Judgement, oneProcess bool) {
	j.Violated = slices.DeleteFunc(j.Violated, func(v schedule.Violation) bool {
		return schedule.Outcome{Violated: s.Violated}.Breaks(v.Invariant) || oneProcess && !CountsInOneProcess(v)
	})
	if oneProcess {
		j.Open, j.Questions, j.Ledger = nil, nil, nil
	}
	s.Add(j)
}

// of is the judgement of the search with some actors, which has played a number of schedules. complete says that the
// facts of all of them are there.
func (r Rejudged) of(actors []string, schedules int) (j invariant.Judgement, complete bool) {
	found := 0
	for _, s := range r.searches {
		if s.group == nil || actors == nil || slices.Equal(s.group, actors) {
			j.Add(s.Judgement)
			found += s.schedules
		}
	}
	if j.Open = append(j.Open, r.damage...); found < schedules && r.damage == nil {
		j.Open = append(j.Open, fmt.Sprintf("%s has the facts of only %d of %d schedules", FileFacts, found, schedules))
	}
	return j, r.damage == nil && found >= schedules
}

// Settling lets the results drop a saved question that is answered, if all facts are there and no longer raise it.
func (r Rejudged) Settling(answered func(result.Question) bool) Rejudged {
	r.answered = answered
	return r
}

// stillOpen adds the doubts of a judgement to the saved ones that stay.
func (r Rejudged) stillOpen(saved verdict.Doubts, j invariant.Judgement, complete bool) verdict.Doubts {
	saved = verdict.Ask(result.SavedQuestions(saved.Open, saved.Questions, j.Doubts().All()...)...)
	if complete && r.answered != nil {
		saved = saved.Without(func(q result.Question) bool { return r.answered(q) && !slices.ContainsFunc(j.Questions, q.Same) })
	}
	return saved.Add(j.Doubts())
}

// Orders gives the saved result of a search the verdict of the facts. What the search has covered stays as saved.
func (r Rejudged) Orders(saved schedule.Result) schedule.Result {
	j, complete := r.of(saved.Actors, saved.Schedules)
	switch {
	case complete && len(j.Violated) == 0:
		saved.Violating, saved.First, saved.Schedule, saved.Afterwards = 0, 0, nil, nil
		for i := range saved.Outcomes {
			saved.Outcomes[i].Outcome.Violated = nil
		}
	case saved.Exit() != verdict.ExitViolated:
		saved.Afterwards = j.Violated
	}
	saved.SetDoubts(r.stillOpen(saved.Doubts(), j, complete))
	if saved.Assumed = schedule.AddNew(saved.Assumed, j.Assumed...); complete {
		saved.Ledger = j.Ledger
	}
	return saved
}

// Crashes is Orders for crash points.
func (r Rejudged) Crashes(saved schedule.CrashResult) schedule.CrashResult {
	j, complete := r.of(nil, len(saved.Points))
	switch {
	case complete && len(j.Violated) == 0:
		saved.Violating, saved.Afterwards = 0, nil
		for i := range saved.Points {
			saved.Points[i].Outcome.Violated = nil
		}
	case saved.Exit() != verdict.ExitViolated:
		saved.Afterwards = j.Violated
	}
	saved.SetDoubts(r.stillOpen(saved.Doubts(), j, complete))
	if saved.Assumed = schedule.AddNew(saved.Assumed, j.Assumed...); complete {
		saved.Ledger = j.Ledger
	}
	return saved
}
