package confirm

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

type fakeTrials struct {
	Trials
	shortcuts      Shortcuts
	keepsLaunchers bool
}

func (f *fakeTrials) Shortcuts() Shortcuts             { return f.shortcuts }
func (*fakeTrials) UseLaunchers(context.Context, bool) {}
func (f *fakeTrials) RetireTwins()                     { f.shortcuts.Twinned = nil }
func (f *fakeTrials) KeepLaunchers(context.Context)    { f.keepsLaunchers = true }

var doubled = Finding{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}

// play runs a trial as a runner does. fails says whether it fails in a kind of replay.
func play(t *testing.T, findings *Findings, fails func(Replay) bool) (replays []Replay, counts bool) {
	for range 9 {
		var f Finding
		if counts = fails(findings.Replay()); counts {
			f = doubled
		}
		if !findings.Confirm(t.Context(), f) {
			return replays, counts
		}
		replays = append(replays, findings.Replay())
	}
	t.Fatal("the replays do not end")
	return nil, false
}

func TestAShortcutPassesATrialButNeverFailsIt(t *testing.T) {
	for name, shortcuts := range map[string]Shortcuts{
		"a rewind":     {Rewound: true},
		"a reload":     {Reloaded: true},
		"no launcher":  {NoLauncher: true},
		"a twin":       {Twinned: []string{"worker"}},
		"short sleeps": {Sleeps: speed.Sleeps{{Site: "pay.js:7"}}},
	} {
		for _, isTrue := range []bool{false, true} {
			findings := New(&fakeTrials{shortcuts: shortcuts})
			replays, counts := play(t, findings, func(r Replay) bool { return isTrue || r == NoReplay })
			asks := len(findings.AskAboutUnproved()) > 0
			if len(replays) != 1 || counts != isTrue || asks == isTrue || findings.Replay() != NoReplay {
				t.Errorf("%s, true = %t: counts %t and asks %t after the replays %v", name, isTrue, counts, asks, replays)
			}
		}
	}
}

func TestAFindingWithoutAShortcutNeedsNoReplay(t *testing.T) {
	replays, counts := play(t, New(&fakeTrials{}), func(Replay) bool { return true })
	if len(replays) > 0 || !counts {
		t.Errorf("counts %t after %v", counts, replays)
	}
}

func TestOnlyARetryAtAnotherProcessCostsAStartWithTheLauncher(t *testing.T) {
	all := []Replay{AtFirstServer, AsBefore, WithLaunchers}
	for name, c := range map[string]struct {
		failsIn              []Replay
		replays              int
		counts, asks, blames bool
	}{
		"a mistake in a store":  {failsIn: all, replays: 1, counts: true},
		"a key in memory":       {failsIn: all[1:], replays: 3, counts: true},
		"a rare mistake":        {replays: 2, asks: true},
		"it needs its launcher": {failsIn: all[1:2], replays: 3, blames: true},
	} {
		trials := &fakeTrials{shortcuts: Shortcuts{NoLauncher: true, DirectRetries: true}}
		findings := New(trials)
		replays, counts := play(t, findings, func(r Replay) bool { return r == NoReplay || slices.Contains(c.failsIn, r) })
		asks := len(findings.AskAboutUnproved()) > 0
		if !slices.Equal(replays, all[:c.replays]) || counts != c.counts || asks != c.asks || trials.keepsLaunchers != c.blames {
			t.Errorf("%s: counts %t, asks %t and keeps launchers %t after %v", name, counts, asks, trials.keepsLaunchers, replays)
		}
	}
}

func TestAReplayThatIsCutOffLeavesItsFindingAsAQuestion(t *testing.T) {
	findings := New(&fakeTrials{shortcuts: Shortcuts{Rewound: true}})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	seen := Finding{Violated: []schedule.Violation{{Invariant: "at-most-once", Sentence: "It ran twice."}}}
	counts, _ := findings.ConfirmBy(ctx, seen, func() (bool, error) {
		stop()
		return false, ctx.Err()
	})
	asked := findings.AskAboutUnproved()
	if counts || len(asked) != 1 || !strings.HasPrefix(asked[0].Text, "It ran twice. The test ended") {
		t.Errorf("counts %t, asks %v", counts, asked)
	}
}

func TestTheSchedulesOfARepetitionLeaveItsConfirmationToTheSearch(t *testing.T) {
	findings, mails := New(&fakeTrials{}), []effect.Place{{Table: "mails"}}
	counts, err := findings.ConfirmBy(t.Context(), Finding{Places: mails}, func() (bool, error) {
		again := findings.Confirm(t.Context(), Finding{Places: mails, Deferred: true})
		return !again && findings.Confirming(), nil
	})
	if err != nil || !counts || !slices.Equal(findings.Deferred().Places, mails) {
		t.Errorf("counts %t, deferred %v, error %v", counts, findings.Deferred(), err)
	}
}
