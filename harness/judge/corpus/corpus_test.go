package corpus

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// service holds what a test has captured of one service, and the truth about it.
type service struct {
	Name   string
	Broken bool
	Stages []stage
}

// stage holds the controls of one testbed, and some of its schedules or crash points.
type stage struct {
	Whole     invariant.ExplorationFacts
	Schedules []invariant.ScheduleFacts
}

var load = sync.OnceValues(func() ([]service, error) { return journal.Load[[]service](*file) })

func each(t *testing.T, try func(*testing.T, service)) {
	t.Helper()
	all, err := load()
	if err != nil || len(all) == 0 {
		t.Fatalf("no corpus: %v", err)
	}
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			try(t, s)
		})
	}
}

// judge judges a service whose target file has got some lines.
func (s service) judge(answers ...result.Fix) (j invariant.Judgement) {
	for _, st := range s.Stages {
		f := *st.Whole.Effects
		for _, fix := range answers {
			declare(&f.Declared, fix)
		}
		m := effect.Classify(f)
		j.Add(invariant.JudgeEffects(m.Controls()))
		for _, schedule := range st.Schedules {
			j.Add(invariant.JudgeSchedule(st.Whole.Contract, m, schedule))
		}
	}
	return j
}

func declare(d *effect.Declared, fix result.Fix) {
	inner := func() string { return strings.Trim(strings.Split(fix.Value, ": {")[0], `{"`) }
	add := func(to *[]string, places ...string) {
		for _, p := range places {
			*to = append(slices.Clip(*to), strings.Trim(p, `"`))
		}
	}
	switch {
	case fix.Field == result.FieldOnce:
		add(&d.Once, fix.Value)
	case fix.Field == result.FieldNotCompared:
		add(&d.NotCompared, strings.Split(fix.Value, ", ")...)
	case fix.Field == "calls":
		add(&d.MayLose, effect.CallsTo(inner())...)
	case fix.Field == "publishes" && strings.Contains(fix.Value, "repeated"):
		add(&d.MayRepeat, effect.MessagesTo+inner())
	case fix.Field == "publishes":
		add(&d.MayLose, effect.MessagesTo+inner())
	}
}

func recommended(j invariant.Judgement) (fixes []result.Fix) {
	for _, q := range j.Questions {
		fixes = append(fixes, slices.DeleteFunc(slices.Clone(q.Fixes), func(f result.Fix) bool { return !f.Recommended })...)
	}
	return fixes
}

// accepting judges a service again for as long as its user accepts further recommendations.
func (s service) accepting(j invariant.Judgement) invariant.Judgement {
	var answers []result.Fix
	for range 3 {
		if more := recommended(j); len(more) > 0 && len(j.Violated) == 0 {
			answers = append(answers, more...)
			j = s.judge(answers...)
		}
	}
	return j
}

func word(j invariant.Judgement) string {
	switch {
	case len(j.Violated) > 0:
		return "failed"
	case len(j.Open) > 0:
		return "open"
	}
	return "passed"
}

// summary says all that a name must not change.
func (s service) summary() string {
	j := s.judge()
	var asked []string
	for _, q := range j.Questions {
		line := "no line"
		if fixes := recommended(invariant.Judgement{Questions: []result.Question{q}}); len(fixes) > 0 {
			line = fixes[0].Field
		}
		asked = append(asked, line)
	}
	slices.Sort(asked)
	return fmt.Sprintf("%s, recommends %q, then %s", word(j), asked, word(s.accepting(j)))
}

func TestNoCorrectServiceFailsAndNoBrokenOnePasses(t *testing.T) {
	each(t, func(t *testing.T, s service) {
		wrong := map[bool]string{true: "passed", false: "failed"}[s.Broken]
		j := s.judge()
		if word(j) == wrong {
			t.Errorf("%s without an answer: %+v", wrong, j.Violated)
		} else if after := s.accepting(j); word(after) == wrong {
			t.Errorf("%s after %v: %+v", wrong, recommended(j), after.Violated)
		}
		if !s.Broken && len(j.Questions) > 2 {
			t.Errorf("more than two questions: %q", j.Open)
		}
	})
}

func TestNoNameChangesAVerdictOrARecommendation(t *testing.T) {
	each(t, func(t *testing.T, s service) {
		want := s.summary()
		t.Log(want)
		for _, suffix := range []string{"_log", "_payments"} {
			if got := s.renamed(suffix).summary(); got != want {
				t.Errorf("with names that end in %s: %s\nwith its own: %s", suffix, got, want)
			}
		}
	})
}

func TestAStageWithoutItsControlsNeverPasses(t *testing.T) {
	each(t, func(t *testing.T, s service) {
		for i := range s.Stages {
			without := service{Stages: slices.Clone(s.Stages)}
			without.Stages[i].Whole.Effects = &effect.Facts{Declared: s.Stages[i].Whole.Effects.Declared}
			if !s.Broken && word(without.accepting(without.judge())) == "passed" {
				t.Errorf("passed without the controls of stage %d", i)
			}
		}
	})
}
