package invariant

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func (s *story) unfelt(t *testing.T) []string {
	t.Helper()
	in := s.input()
	run := verdict.Run{Verdict: Judge(in)}
	Summarize(in, &run)
	return FaultsWithoutEffect(run)
}

func TestAFaultThatNobodyFeltProvesNothing(t *testing.T) {
	struck := func(affects []history.Part, bit, from, until int64) *story {
		s := newStory()
		s.strike(1, 0, affects, from, from, until)
		s.events[len(s.events)-1].Fault.Hits = bit
		s.ask(s.order(k1, "a"), 110, 120, contract.AnswerFresh)
		s.execute(1)
		return s
	}
	for name, c := range map[string]struct {
		story *story
		want  string // part of the sentence; "" for a fault that was felt
	}{
		"felt by a request under way":                      {struck(storePath, 3, 100, 200), ""},
		"felt by nothing":                                  {struck(storePath, 0, 100, 200), "it affected no connection, statement, process or row"},
		"felt when no request was under way":               {struck(bothPaths, 1, 300, 400), "no request was in progress"},
		"felt by records that a later request meets":       {struck([]history.Part{history.PartRecords}, 2, 20, 30), ""},
		"felt by no record":                                {struck([]history.Part{history.PartRecords}, 0, 20, 30), "process or row"},
		"a redis that came back empty between two phases":  {struck(append(bothPaths, history.PartRecords), 1, 20, 30), ""},
		"a clock that was wrong when nobody asked anybody": {struck([]history.Part{history.PartOther}, 2, 20, 30), "no request was in progress"},
	} {
		got := c.story.unfelt(t)
		switch {
		case c.want == "" && len(got) > 0:
			t.Errorf("%s: %q", name, got)
		case c.want != "" && (len(got) != 1 || !strings.HasPrefix(got[0], "fault 1, path-refuse on ") || !strings.Contains(got[0], c.want)):
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAFaultWithoutAHealingProvesNothingUnlessTheRunWasStopped(t *testing.T) {
	s := newStory()
	s.strike(1, 0, storePath, 100, 100, 200)
	s.events = slices.DeleteFunc(s.events, func(e history.Event) bool { return e.Fault != nil && e.Fault.Phase == history.FaultHealed })
	s.ask(s.order(k1, "a"), 110, 120, contract.AnswerFresh)
	s.execute(1)
	if got := s.unfelt(t); len(got) != 1 || !strings.Contains(got[0], "no healing") {
		t.Errorf("%q", got)
	}
	s.events = append(s.events, history.Event{Note: &history.Note{AtNS: 130 * ms, Kind: history.NoteInterrupted}})
	if got := s.unfelt(t); len(got) > 0 {
		t.Errorf("of a run that was stopped: %q", got)
	}
}

// A delay that only lets more requests meet another fault need not be felt.
func TestADelayBesideAnotherFaultNeedNotBeFelt(t *testing.T) {
	delay := verdict.Window{Fault: 1, Kind: "statement-delay", On: "database", FromNS: 10, UntilNS: 90}
	refused := verdict.Window{Fault: 2, Kind: "path-refuse", On: "redis", FromNS: 10, UntilNS: 90, Hits: 3, Attempts: 5}
	if got := FaultsWithoutEffect(verdict.Run{Windows: []verdict.Window{delay, refused}}); got != nil {
		t.Errorf("beside another fault: %q", got)
	}
	if got := FaultsWithoutEffect(verdict.Run{Windows: []verdict.Window{delay}}); len(got) != 1 {
		t.Errorf("alone: %q", got)
	}
	const store, database, records = history.PartStore, history.PartDatabase, history.PartRecords
	for on, c := range map[string]struct {
		affects []history.Part
		listed  int
	}{
		"redis": {[]history.Part{store, database, records}, 0}, "store": {[]history.Part{store}, 0},
		"database": {[]history.Part{database}, 1}, "both": {[]history.Part{store, database}, 1},
	} {
		delay.Kind = "path-slow"
		run := verdict.Run{Windows: []verdict.Window{delay, refused}, Faults: []history.Fault{{ID: delay.Fault, Affects: c.affects}}}
		if got := FaultsWithoutEffect(run); len(got) != c.listed {
			t.Errorf("a slow path to %s: %q", on, got)
		}
	}
}

func TestACleanupThatCameAfterItsRequestsSaysSo(t *testing.T) {
	got := FaultsWithoutEffect(verdict.Run{Windows: []verdict.Window{{Fault: 1, Kind: "records-expire", On: "records", UntilNS: 1}}})
	if len(got) != 1 || !strings.Contains(got[0], "ended before its command") {
		t.Errorf("%q", got)
	}
}
