package stages

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Only two processes of a worker show an overlap, so a test runs two of each that was found in the project. That is a
// guess, and no failure may rest on it. After a finding, its stage and the open ones run with one process of each. If
// they find nothing, the test asks. So it cannot pass, and the finished stages may stand.

// doubtedStage is a stage that has failed beside such a second process.
type doubtedStage struct {
	name     string
	question string
	overlaps bool // two instances of a job have met. A job also runs twice after a crash
}

func isGuessed(c target.Companion) bool { return c.Found && c.Replicas == 0 && c.Every == "" }

// guessedWorkers names the companions that get a second process in this round; "" for none.
func (t *Test) guessedWorkers() string {
	var names []string
	for _, c := range t.o.Target.Companions {
		if isGuessed(c) && t.doubted == nil {
			names = append(names, c.Name)
		}
	}
	return strings.Join(names, " and ")
}

// tested is the target as this round runs it.
func (t *Test) tested() target.Target {
	tested := t.o.Target
	tested.Companions = slices.Clone(tested.Companions)
	for i, c := range tested.Companions {
		if isGuessed(c) && t.doubted == nil {
			tested.Companions[i].Replicas = 2
		}
	}
	return tested
}

// reviewGuess takes the final result of a stage. It takes back a finding that may rest on a second process, which ends
// the round. In the next one, it adds the question about that finding.
func (r *round) reviewGuess(turn *turn) {
	fails, workers := turn.exit == verdict.ExitViolated, r.guessedWorkers()
	if d := r.doubted; d != nil && d.name == turn.Name {
		turn.doubt(confirm.AfterChange(turn.exit, d.question)...)
	}
	if !fails || workers == "" || turn.IsOfRequestsAlone() {
		return
	}
	findings := combined.Result{Stages: []combined.Stage{turn.Stage}, Accept: r.o.Target.Accept}.Judge().Findings
	worst := findings[slices.IndexFunc(findings, result.Fails)]
	seen := fmt.Sprintf("with two processes of %s: %s", workers, strings.TrimSuffix(cmp.Or(worst.Harm, worst.Sentence), "."))
	text := seen + ". One process has not shown that. If two ever run at once, as during a deployment, write replicas: 2 under companions. " +
		"Otherwise write replicas: 1"
	kept := turn.Dir + "-two-processes"
	if os.RemoveAll(kept) == nil && os.Rename(turn.Dir, kept) == nil { // the question is complete without the files
		text += ". See " + filepath.Join(filepath.Base(kept), "report.html")
	}
	r.setback.doubted = &doubtedStage{turn.Name, text, turn.OverlapsJob()}
	turn.exit, turn.endsTest = verdict.ExitInconclusive, false
	turn.Stage = combined.Stage{Name: turn.Name, NotRun: seen + ". The test ended before it had tried one process"}
}

// dropGuess plans the rest of the test with one process of each worker.
func (t *Test) dropGuess(d *doubtedStage) error {
	if t.o.Tell != nil {
		t.o.Tell(fmt.Sprintf("%s has failed with two processes of %s. That number is a guess, so the test goes on with one.",
			d.name, t.guessedWorkers()))
	}
	t.doubted = d
	t.finished.checked = true
	t.finished.turns = slices.DeleteFunc(t.finished.turns, func(old *turn) bool { // the second process may have covered for the first
		return d.overlaps && combined.Whole(old.Name) == probe.CrashPoints
	})
	waits := t.known.Snapshot().Waits // the target file was not read again
	err := t.plan()
	t.known.Add(calibration.Calibration{Waits: waits})
	return err
}
