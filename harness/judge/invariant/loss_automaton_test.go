package invariant

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// crashTimes are the moments of a lossy crash. What survives is the state at kept.
type crashTimes struct{ safe, kept, strike, over int64 }

func drawCrash(t *rapid.T) crashTimes {
	c := crashTimes{safe: rapid.Int64Range(0, 120).Draw(t, "safe")}
	c.kept = c.safe + rapid.Int64Range(0, 40).Draw(t, "kept")
	c.strike = c.kept + rapid.Int64Range(0, 40).Draw(t, "strike")
	c.over = c.strike + 5 + rapid.Int64Range(0, 60).Draw(t, "outage")
	return c
}

// state is what a crash takes an automaton back to.
type state struct {
	at       int64
	phase    phase
	owner    *visit
	claimed  int64
	body     string
	executed int
}

// crashes is an automaton whose database crashes once.
type crashes struct {
	*automaton
	crashTimes
	past []state
	rows []int64 // operations of the replay rows that are left
}

// run is automaton.run with the crash in between.
func (c *crashes) run() {
	c.past = []state{{at: -1}}
	crashed := false
	for _, e := range c.happenings() {
		if e.at >= c.strike && !crashed {
			crashed = true
			c.rollBack()
		}
		if e.at >= c.strike && e.at < c.over {
			c.out(e)
			continue
		}
		e.run()
		c.past = append(c.past, state{e.at, c.phase, c.owner, c.claimed, c.body, len(c.executed)})
	}
	if !crashed {
		c.rollBack()
	}
	for _, v := range c.visits {
		if v.answer == contract.AnswerReplay && (v.arrives <= c.kept || v.arrives >= c.over) {
			c.rows = append(c.rows, v.op)
		}
	}
}

// rollBack takes the last state of the time that is kept.
func (c *crashes) rollBack() {
	for _, s := range slices.Backward(c.past) {
		if s.at <= c.kept {
			c.phase, c.owner, c.claimed, c.body, c.executed = s.phase, s.owner, s.claimed, s.body, c.executed[:s.executed]
			return
		}
	}
}

// out is what happens while there is no database: who arrives is turned away, and who ends cannot commit.
func (c *crashes) out(e happening) {
	switch v := e.visit; {
	case v.answer != "":
	case e.at == v.arrives:
		v.answer = contract.AnswerStoreDown
		if !v.lost {
			v.done = e.at
		}
	default:
		v.answer = contract.AnswerFailed
	}
}

// tell is automaton.tell with record and replay rows.
func (c *crashes) tell(s *story, user int64) {
	place, before := map[int64]int64{}, int64(len(s.ops))
	c.automaton.tell(s, user, true)
	for _, v := range c.visits {
		if place[v.op] == 0 {
			place[v.op] = before + int64(len(place)) + 1
		}
	}
	for _, op := range c.rows {
		s.replayed(place[op])
	}
	if c.phase != absent {
		s.record(place[c.owner.op], map[phase]string{inFlight: "in_flight", completed: "completed", failed: "failed"}[c.phase])
	}
	if c.phase == completed {
		s.set.Records[len(s.set.Records)-1].Body = fmt.Sprintf(`{"x": %q}`, c.body)
	}
}

// tell puts the fault's own notes beside what was told, and the scenario's leave.
func (c crashTimes) tell(s *story) {
	s.set.Counters = nil
	s.in.Limits.Loss = Loss{Fault: 1, Kind: "failover", Window: time.Second}
	s.note(c.safe, history.Note{Kind: history.NoteCommitsSafe})
	s.note(c.strike, history.Note{Kind: history.NoteCommitsStruck})
	s.fault(bothPaths, c.strike, c.over-1)
}

// crashesDrawn in one check are so many that those which show something are never missing.
const crashesDrawn = 20

func checkMany(t *testing.T, one func(*rapid.T)) {
	rapid.Check(t, func(t *rapid.T) {
		for range crashesDrawn {
			one(t)
		}
	})
}

// acknowledgedAndGone says whether a client was told of an execution that is not there.
func (c *crashes) acknowledgedAndGone() bool {
	for _, v := range c.visits {
		told := v.answer == contract.AnswerFresh || v.answer == contract.AnswerReplay
		if told && !v.lost && v.done < c.over && (c.phase != completed || v.body != c.body) {
			return true
		}
	}
	return false
}

// drawCrashes is some keys of one database, each of a user of its own, with what they tell.
func drawCrashes(t *rapid.T, f flaw, keys int) (list []*crashes, s *story) {
	stale := rapid.SampledFrom([]time.Duration{storyStale, time.Hour}).Draw(t, "stale")
	times, s := drawCrash(t), newStory()
	for user := range int64(keys) {
		c := &crashes{automaton: planAutomaton(t, f, stale), crashTimes: times}
		c.run()
		c.tell(s, user+1)
		list = append(list, c)
	}
	times.tell(s)
	return list, s
}

// accused are the invariants that object, those apart that a lone key cannot keep: it may never settle.
func accused(v verdict.Verdict) (list []string) {
	for _, f := range v.Findings {
		if f.Status == result.Violated && f.Invariant != "recovers" {
			list = append(list, f.Invariant+": "+f.Violations[0].Sentence)
		}
		if f.Status == result.Inconclusive && f.Why == "" {
			list = append(list, f.Invariant+" is inconclusive without a why")
		}
	}
	return list
}

// Whatever moment a right server is taken back to, it is not accused, and exactly what is lost is listed.
func TestARightServerIsNotAccusedOfAStatedLoss(t *testing.T) {
	lost, runs := 0, 0
	checkMany(t, func(t *rapid.T) {
		keys, s := drawCrashes(t, rightAutomaton, rapid.IntRange(1, 3).Draw(t, "keys"))
		v := Judge(s.input())
		if list := accused(v); len(list) > 0 {
			t.Fatalf("%v\ncrash %+v\n%s", list, keys[0].crashTimes, lifeText(s))
		}
		for i, c := range keys {
			listed := slices.ContainsFunc(lostOf(v), func(o verdict.Lost) bool { return o.User == int64(i+1) })
			if listed != c.acknowledgedAndGone() {
				t.Fatalf("user %d is listed: %v, lost: %v\ncrash %+v\n%s", i+1, listed, !listed, c.crashTimes, lifeText(s))
			}
		}
		runs++
		lost += len(lostOf(v))
	})
	if lost == 0 {
		t.Errorf("none of %d runs lost anything", runs)
	}
}

// lifeText is every key's life.
func lifeText(s *story) (text string) {
	ix := newIndex(s.input())
	for _, sc := range ix.scopes {
		l := ix.historyOf(sc)
		text += sc.String() + "\n" + l.String()
	}
	return text
}

// A server that loses more than was safe to lose, or whose database is taken back without the scenario's leave, is convicted of every
// acknowledged order that is not there.
func TestALossBeyondWhatIsStatedIsConvicted(t *testing.T) {
	convicted := 0
	checkMany(t, func(t *rapid.T) {
		keys, s := drawCrashes(t, rightAutomaton, 1)
		c := keys[0]
		if rapid.Bool().Draw(t, "leave") {
			s.note(c.strike, history.Note{Kind: history.NoteCommitsSafe}) // all was safe until the strike
		} else {
			s.in.Limits.Loss = Loss{}
		}
		gone := c.acknowledgedAndGone() && len(c.executed) == 0 && c.ackedBefore(c.strike)
		f := findingOf(Judge(s.input()), "acked-durable")
		if gone && f.Status != result.Violated {
			t.Fatalf("%v %s\ncrash %+v\n%s", f.Status, f.Why, c.crashTimes, lifeText(s))
		}
		if gone {
			convicted++
		}
	})
	if convicted == 0 {
		t.Error("no run had anything to convict")
	}
}

// ackedBefore says whether a client had read an acknowledgement by the moment.
func (c *crashes) ackedBefore(at int64) bool {
	return slices.ContainsFunc(c.visits, func(v *visit) bool {
		return !v.lost && v.done < at && (v.answer == contract.AnswerFresh || v.answer == contract.AnswerReplay)
	})
}

// Two executions that are both there are two executions, whatever was lost beside them.
func TestADoubleExecutionIsConvictedInSpiteOfAStatedLoss(t *testing.T) {
	twice := 0
	checkMany(t, func(t *rapid.T) {
		keys, s := drawCrashes(t, runsTwice, 1)
		c := keys[0]
		f := findingOf(Judge(s.input()), "at-most-once")
		if got := f.Status == result.Violated; got != (len(c.executed) > 1) {
			t.Fatalf("%d executions are there, and at-most-once is %v\ncrash %+v\n%s", len(c.executed), f.Status, c.crashTimes, lifeText(s))
		}
		if len(c.executed) > 1 {
			twice++
		}
	})
	if twice == 0 {
		t.Error("nothing ever ran twice")
	}
}

// A crash loses the end of what was committed. A database that keeps what came later is no crash's work, and is convicted.
func TestALossOfTheMiddleIsConvicted(t *testing.T) {
	convicted := 0
	checkMany(t, func(t *rapid.T) {
		s, times := newStory(), drawCrash(t)
		early, late := &crashes{automaton: planAutomaton(t, rightAutomaton, time.Hour), crashTimes: times}, &crashes{crashTimes: times}
		late.automaton = planAutomaton(t, rightAutomaton, time.Hour)
		early.kept, late.kept = times.safe, times.strike
		for user, c := range []*crashes{early, late} {
			c.run()
			c.tell(s, int64(user)+1)
		}
		times.tell(s)
		middle := slices.ContainsFunc(late.visits, func(v *visit) bool {
			there := late.phase == completed && v.answer == contract.AnswerFresh && v.body == late.body && v.done < times.strike
			return there && !v.lost && early.ackedBefore(v.sent) && early.acknowledgedAndGone() && len(early.executed) == 0
		})
		f := findingOf(Judge(s.input()), "acked-durable")
		if middle && f.Status != result.Violated {
			t.Fatalf("%v %s\ncrash %+v\n%s", f.Status, f.Why, times, lifeText(s))
		}
		if middle {
			convicted++
		}
	})
	if convicted == 0 {
		t.Log("no run lost the middle") // rare: TestALossIsExcusedByWhatTheScenarioStatesAndNoFurther has the case for certain
	}
}
