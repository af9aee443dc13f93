package reports

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// reviewing is a stage that recommends a line for each place. The owner of a place is its table.
func reviewing(places ...string) Stage {
	var questions []result.Question
	for _, place := range places {
		owner, column, _ := strings.Cut(place, ".")
		questions = append(questions, result.Question{
			Kind: result.AmbiguousPlace, Place: place, Owner: owner, Text: place + " changed.", Example: fmt.Sprintf("%s {%s: 4 → 5}", owner, column),
			Fixes: []result.Fix{
				{If: "this is an effect", Field: result.FieldOnce, Value: place, List: true},
				{If: "it only counts", Field: result.FieldNotCompared, Value: place, List: true, Recommended: true},
			},
		})
	}
	return Stage{Name: "explore", Open: verdict.Ask(questions...).Open, Questions: questions}
}

func TestAReviewShowsOneGroupForEachOwner(t *testing.T) {
	compare(t, "review.txt", summaryOf(t, reviewing("jobs.tries", "visits.n", "jobs.state", "jobs.owner")))
}

func TestEveryFormatHasTheRecommendedLinesAndTheirCommand(t *testing.T) {
	dir := t.TempDir()
	if err := (Combined{Stages: []Stage{reviewing("jobs.tries", "visits.n", "jobs.state")}}).Save(dir); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{model.HTMLFile, model.MarkdownFile, model.JUnitFile, SARIFFile} {
		text, _ := os.ReadFile(filepath.Join(dir, file))
		wantParts(t, string(text), "Recommended", "not_compared: [jobs.tries, jobs.state]", "visits {n: 4 → 5}", "--accept", dir)
	}
}

func TestASummaryShowsEachLineThatItsCommandWouldAccept(t *testing.T) {
	var places []string
	for n := range 20 {
		places = append(places, fmt.Sprintf("table%d.%s", n, strings.Repeat("x", 90)))
	}
	got := summaryOf(t, reviewing(places...))
	for _, place := range places {
		if !strings.Contains(got, "not_compared: ["+place+"]\n") {
			t.Fatalf("%s is missing or broken:\n%s", place, got)
		}
	}
}

func TestAFailureNamesTheQuestionsThatItPushesAway(t *testing.T) {
	stages := []Stage{recordedStage(t, "wallet-check-then-insert"), reviewing("a.n", "b.n", "stock.reserved")}
	if got := summaryOf(t, stages...); !strings.Contains(got, "The report has open questions about") || !strings.Contains(got, "stock") || strings.Contains(got, "--accept") {
		t.Error(got)
	}
}

func TestALineThatNeedsATestIsNotOfferedForAcceptanceAgain(t *testing.T) {
	late := verdict.Ask(result.Question{
		Kind: result.LateWork, Place: "points", Text: "points changed late.",
		Fixes: []result.Fix{{If: "requests cause this", Field: "effects_within", Value: "5s", Recommended: true}},
	})
	test := Combined{Target: "shop.yaml", Stages: []Stage{{Name: "explore", Open: late.Open, Questions: late.Questions}}}
	var again strings.Builder
	if err := test.WriteRejudged(&again, terminal.Terminal{}, "out", nil); err != nil {
		t.Fatal(err)
	}
	if got := again.String(); strings.Contains(got, "--accept") || !strings.Contains(got, "test again: idemstorm test shop.yaml") {
		t.Error(got)
	}
	wantParts(t, summaryOf(t, test.Stages...), "idemstorm check --accept out")
}

func TestTheLastLineCountsAllThatIsOpen(t *testing.T) {
	stage := reviewing("jobs.tries", "visits.n")
	stage.Open = append(stage.Open, "a job did not run")
	wantParts(t, summaryOf(t, stage), "2 questions are open, and a check could not finish")
}

func TestTheHintSaysThatAQuestionWithoutARecommendationNeedsAnAnswer(t *testing.T) {
	stage := reviewing("jobs.tries", "visits.n")
	stage.Questions[1].Fixes[1].Recommended = false
	wantParts(t, summaryOf(t, stage), "Answer the other questions in the target file", "idemstorm check --accept out")
}
