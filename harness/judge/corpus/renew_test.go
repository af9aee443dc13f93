package corpus

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"

	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

var (
	file    = flag.String("corpus", "testdata/corpus.json.gz", "the file of the corpus")
	correct = flag.String("correct", "", "renew the corpus: folders of tests of correct services")
	broken  = flag.String("broken", "", "the same, of broken services")
)

func TestMain(m *testing.M) {
	if flag.Parse(); *correct+*broken != "" {
		if err := renew(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	os.Exit(m.Run())
}

func renew() error {
	var all []service
	for _, dir := range strings.Fields(*correct + " " + *broken) {
		s := service{Name: filepath.Base(dir), Broken: slices.Contains(strings.Fields(*broken), dir)}
		saved, err := combined.Load(dir)
		if err != nil {
			return err
		}
		stages := []string{"explore", "crash-points"}
		if s.Broken && saved.Verdict.Exit == result.ExitFailed {
			stages = stagesWithWrongWork(dir, saved.Verdict.Findings)
		}
		for _, name := range stages {
			s.Stages = append(s.Stages, readStages(filepath.Join(dir, name))...)
		}
		if len(s.Stages) > 0 {
			all = append(all, s)
		}
	}
	return journal.Save(*file, all)
}

// stagesWithWrongWork leaves out findings about answers, and those under load, whose facts are large.
func stagesWithWrongWork(dir string, findings []combined.Finding) []string {
	for _, f := range findings {
		if result.DoublesOrLoses(f.Violation) && len(readStages(filepath.Join(dir, f.Stage))) > 0 {
			return []string{f.Stage}
		}
	}
	return nil
}

// readStages reads the testbeds of an exploration. Of schedules with the same kinds of changes it keeps one.
func readStages(dir string) []stage {
	type entry struct {
		Testbed  int64
		Schedule *invariant.ScheduleFacts
		Whole    *invariant.ExplorationFacts
	}
	byTestbed := map[int64]stage{}
	_ = journal.Read(filepath.Join(dir, "facts.json.gz"), func(e entry) { // a stage that did not run has no file
		st := byTestbed[e.Testbed]
		if e.Whole != nil {
			st.Whole = *e.Whole
		} else if e.Schedule != nil {
			st.Schedules = append(st.Schedules, *e.Schedule)
		}
		byTestbed[e.Testbed] = st
	})
	var stages []stage
	for _, testbed := range slices.Sorted(maps.Keys(byTestbed)) {
		st, seen := byTestbed[testbed], map[string]bool{}
		if st.Whole.Effects == nil || len(st.Schedules) == 0 {
			continue
		}
		m := effect.Classify(*st.Whole.Effects)
		st.Schedules = slices.DeleteFunc(st.Schedules, func(f invariant.ScheduleFacts) bool {
			form := word(invariant.JudgeSchedule(st.Whole.Contract, m, f)) + kindsOf(f.Changes)
			known := seen[form]
			seen[form] = true
			return known
		})
		stages = append(stages, st)
	}
	return stages
}

func kindsOf(w *effect.Window) string {
	if w == nil {
		return ""
	}
	var kinds []string
	for _, c := range w.Changes {
		kinds = append(kinds, fmt.Sprint(c.TableName(), c.Old == nil, c.New == nil))
	}
	slices.Sort(kinds)
	return fmt.Sprint(w.Operations, kinds)
}
