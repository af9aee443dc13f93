package stages

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/reports"
)

// saveStage saves a test of one stage. Its facts are those of one schedule that breaks no rule, unless they are lost.
func saveStage(t *testing.T, s combined.Stage, lost bool) (dir string) {
	t.Helper()
	dir, s.Name = t.TempDir(), "stage"
	var result any = s.Orders
	if s.Crashes != nil {
		result = s.Crashes
	} else if s.Varied != nil {
		result = s.Varied
	}
	r := combined.Result{Stages: []combined.Stage{s}}
	if err := reports.SaveResult(filepath.Join(dir, s.Name), result); err != nil {
		t.Fatal(err)
	}
	if err := (combined.Saved{Result: r, Verdict: r.Judge(), Source: combined.Source{NotCompared: []string{"old"}}}).Save(dir); err != nil {
		t.Fatal(err)
	}
	if lost {
		return dir
	}
	w, err := journal.Create(filepath.Join(dir, s.Name, rig.FileFacts))
	if err != nil {
		t.Fatal(err)
	}
	w.Add(map[string]any{"schedule": struct{}{}})
	w.Add(map[string]any{"whole": struct{}{}})
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOnlyAnAnswerAndWholeFactsEndASavedDoubt(t *testing.T) {
	place := result.Question{
		Kind: result.AmbiguousPlace, Place: "log.n", Text: "It grows.",
		Fixes: []result.Fix{{If: "it only logs", Field: result.FieldNotCompared, Value: "log.n", List: true}},
	}
	orders := func(complete bool, more ...string) combined.Stage {
		r := schedule.Result{Complete: complete, Schedules: 1}
		r.SetDoubts(verdict.Ask(place).Add(verdict.Doubts{Open: more}))
		r.Open[0] += " (3 times)"
		return combined.Stage{Orders: &r}
	}
	late := orders(true)
	late.Ask(result.Question{Kind: result.TimeOver, Text: "the time was over"})
	repeated := combined.Stage{Orders: &schedule.Result{Complete: true, Schedules: 1}}
	repeated.Ask(place)
	varied := combined.Stage{Varied: &verdict.Variations{Counted: 1, Open: []string{place.String()}, Questions: []result.Question{place}}}
	broken := schedule.CrashPoint{Outcome: schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}}
	stopped := combined.Stage{Crashes: &schedule.CrashResult{Points: []schedule.CrashPoint{broken}, Violating: 1}}
	const answer = "not_compared: [old, log]"
	for name, c := range map[string]struct {
		stage combined.Stage
		file  string
		lost  bool
		open  result.QuestionKind // "" if it passes
	}{
		"asked in a first turn":      {repeated, answer, false, ""},
		"an effect in a first turn":  {repeated, "not_compared: [old]\nonce: [log]", false, result.NeedsRun},
		"answered":                   {orders(true), answer, false, ""},
		"not answered":               {orders(true), "not_compared: [old, other]", false, result.AmbiguousPlace},
		"the facts are lost":         {orders(true), answer, true, result.AmbiguousPlace},
		"another doubt":              {orders(true, "a job was not ordered"), answer, false, result.Unfinished},
		"the search was not whole":   {orders(false), answer, false, result.Unfinished},
		"cut short":                  {late, answer, false, result.TimeOver},
		"stopped at its finding":     {stopped, answer, false, result.NeedsRun},
		"variations":                 {varied, answer, true, ""},
		"variations of a new effect": {varied, "not_compared: [old]\nonce: [log]", true, result.NeedsRun},
		"variations, less excluded":  {varied, "not_compared: [log]", true, result.NeedsRun},
	} {
		dir := saveStage(t, c.stage, c.lost)
		file := filepath.Join(dir, "idemstorm.yaml")
		if err := os.WriteFile(file, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := Rejudge(dir, file)
		v := r.Judge()
		asks := slices.ContainsFunc(v.Questions, func(q combined.Question) bool { return q.Kind == c.open })
		if err != nil || (v.Exit == verdict.ExitHeld) != (c.open == "") || c.open != "" && !asks {
			t.Errorf("%s: %v, %+v", name, err, v)
		}
	}
}

func TestSerialComparisonsAreJudgedAgainFromTheirFacts(t *testing.T) {
	names := []string{"refund", "capture"}
	end := func(balance string, order ...int) *serial.End {
		row := serial.Row{Table: "accounts", ID: "1", Added: true, Values: map[string]string{"balance": balance, "state": "open"}}
		return &serial.End{Order: order, Answers: []serial.Answer{{Status: 200}, {Status: 200}}, Rows: []serial.Row{row}}
	}
	for name, c := range map[string]struct {
		balance, file string
		exit          int
	}{
		"like a serial order": {"70", "not_compared: [old]", verdict.ExitHeld},
		"a lost update":       {"90", "not_compared: [old]", verdict.ExitViolated},
		"no longer compared":  {"90", "not_compared: [old, accounts.balance]", verdict.ExitHeld},
		"compared since":      {"70", "once: []", verdict.ExitInconclusive},
	} {
		passed := schedule.Result{Actors: names, Complete: true, Schedules: 1}
		dir := saveStage(t, combined.Stage{Orders: &passed, Covers: []string{schedule.OtherDeliveries}}, true)
		w, err := journal.Create(filepath.Join(dir, "stage", rig.FileFacts))
		if err != nil {
			t.Fatal(err)
		}
		w.Add(map[string]any{"group": names})
		for range 2 {
			w.Add(map[string]any{"serial": end("70", 0, 1)})
			w.Add(map[string]any{"serial": end("70", 1, 0)})
		}
		w.Add(map[string]any{"schedule": map[string]any{"end": end(c.balance)}})
		w.Add(map[string]any{"whole": struct{}{}})
		file := filepath.Join(dir, "idemstorm.yaml")
		if err := errors.Join(w.Close(), os.WriteFile(file, []byte(c.file), 0o600)); err != nil {
			t.Fatal(err)
		}
		r, err := Rejudge(dir, file)
		v := r.Judge()
		if err != nil || v.Exit != c.exit || c.exit == verdict.ExitViolated && v.Findings[0].Invariant != invariant.Serializable {
			t.Errorf("%s: %v, %+v", name, err, v)
		}
	}
}
