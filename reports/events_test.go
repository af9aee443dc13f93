package reports

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
)

// losing is a stage that asks whether each of some lost changes is work.
func losing(places ...string) Stage {
	var questions []result.Question
	for _, place := range places {
		questions = append(questions, result.Question{
			Kind: result.AmbiguousPlace, Place: place, Owner: "lost changes", Text: place + " is missing. A failure has lost that change.",
			Fixes: []result.Fix{
				{If: "it must never be lost", Field: result.FieldOnce, Value: place, List: true},
				{If: "it may be lost", Field: result.FieldNotCompared, Value: place, List: true},
			},
		})
	}
	return Stage{Name: "crash-points", Open: verdict.Ask(questions...).Open, Questions: questions}
}

func TestOneEventIsOneQuestionWithItsChangesBelowIt(t *testing.T) {
	const changes = "2 changes are missing, and may be lost work. A failure has lost each change. - jobs.id is missing. - mails is missing. " +
		"If it must never be lost, write once: [jobs.id, mails] If it may be lost, write not_compared: [jobs.id, mails]"
	one := Combined{Stages: []Stage{{Name: "check", Fits: true}, losing("jobs.id", "mails")}}
	wantParts(t, verdictOf(t, one), "? "+changes, "but a question about lost changes is open")
	dir := t.TempDir()
	if err := one.Save(dir); err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(filepath.Join(dir, model.HTMLFile))
	wantParts(t, string(page), "Is the change of jobs.id, mails a part of the work", "– mails is missing.", "once: [jobs.id, mails]")

	first, second := losing("jobs.id", "mails"), losing("parcels")
	first.Route, second.Route = "POST /a", "POST /b"
	wantParts(t, verdictOf(t, ofRoutes(first, second)), "? POST /a: "+changes, "? POST /b: parcels is missing.")
}

func TestAFindingTakesThePlaceOfTheQuestionAboutItsEvent(t *testing.T) {
	for check, isAsked := range map[string]bool{"acked-durable": false, "at-most-once": true} {
		stage := losing("jobs.id", "mails")
		stage.Orders = violating(schedule.Violation{Invariant: check, Harm: "orders is wrong"})
		got := verdictOf(t, Combined{Stages: []Stage{stage}})
		if strings.Contains(got, "once: [") != isAsked || strings.Contains(got, "open questions about jobs.id, mails") == isAsked {
			t.Errorf("%s:\n%s", check, got)
		}
	}
}

func TestARouteWithAQuestionIsNotSaidToHavePassed(t *testing.T) {
	got := verdictOf(t, Combined{Request: "POST /orders", Stages: []Stage{{Name: "check", Fits: true}, losing("mails")}})
	wantParts(t, got, "? POST /orders has no verdict yet; open: crashes; no violation in: retries")
	if strings.Contains(got, "passed") {
		t.Error(got)
	}
}

func TestTheLineOfAnAnswerIsNeverBroken(t *testing.T) {
	place := strings.Repeat("a long name ", 8)
	got := verdictOf(t, Combined{Stages: []Stage{{Name: "check", Fits: true}, losing(place)}})
	if !strings.Contains(got, "write\n    once: ["+place+"]\n") {
		t.Error(got)
	}
}

func TestTheCommonCauseOfLostChangesIsSaidOnce(t *testing.T) {
	const cause = "The request was saved, and its job was never queued. "
	stage := losing("jobs.id", "mails")
	for i := range stage.Questions {
		stage.Questions[i].Text = cause + stage.Questions[i].Text
	}
	stage.Open = verdict.Ask(stage.Questions...).Open
	wantParts(t, verdictOf(t, Combined{Stages: []Stage{{Name: "check", Fits: true}, stage}}), "? "+cause+"2 changes are missing", "- jobs.id is missing.")
}
