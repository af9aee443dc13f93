package confirm

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestNoFailureRestsOnTheTwinOfAWorker(t *testing.T) {
	for failsFrom, wantsQuestion := range map[int]bool{1: false, 2: true} {
		trials := &fakeTrials{shortcuts: Shortcuts{Twinned: []string{"clock"}}}
		findings := New(trials)
		replays, counts := play(t, findings, func(Replay) bool { return 1+len(trials.shortcuts.Twinned) >= failsFrom })
		asked := findings.AskAboutUnproved()
		asks := len(asked) == 1 && strings.HasPrefix(asked[0].Text, "with two processes of clock: ")
		if len(replays) != 1 || counts == wantsQuestion || asks != wantsQuestion {
			t.Errorf("fails from %d processes: counts %t after %v, and asks %v", failsFrom, counts, replays, asked)
		}
	}
}

func TestAWrongAnswerKeepsTheTwinsAndNeedsNoReplay(t *testing.T) {
	trials := &fakeTrials{shortcuts: Shortcuts{Twinned: []string{"clock"}}}
	again := New(trials).Confirm(t.Context(), Finding{Violated: []schedule.Violation{{Invariant: "someone-succeeds"}}})
	if again || trials.shortcuts.Twinned == nil {
		t.Errorf("again %t, twins %v", again, trials.shortcuts.Twinned)
	}
}

func TestAHarmThatFirstShowsInAReplayBesideTwinsIsNotProved(t *testing.T) {
	findings := New(&fakeTrials{shortcuts: Shortcuts{Rewound: true, Twinned: []string{"clock"}}})
	findings.Confirm(t.Context(), Finding{Violated: []schedule.Violation{{Invariant: "someone-succeeds"}}})
	if !findings.Confirm(t.Context(), doubled) || findings.Counts(doubled.Violated[0]) {
		t.Error("the harm counts without a trial with one worker")
	}
}

func TestWhatAllTrialsLeaveIsOnlyAQuestionBesideTwins(t *testing.T) {
	broken := schedule.Violation{Invariant: "money-conserved"}
	if New(&fakeTrials{}).Withhold(broken) {
		t.Error("it is withheld without twins")
	}
	findings := New(&fakeTrials{shortcuts: Shortcuts{Twinned: []string{"clock"}}})
	if !findings.Withhold(broken) || len(findings.AskAboutUnproved()) != 1 {
		t.Error("it leaves no question")
	}
}

func TestAHastyTrialRunsAgainAndLeavesNoQuestion(t *testing.T) {
	findings := New(&fakeTrials{})
	if !findings.Confirm(t.Context(), Finding{Hasty: true}) || findings.Confirm(t.Context(), Finding{}) || findings.AskAboutUnproved() != nil {
		t.Error("want one more run, and a pass")
	}
}
