package prompt

import (
	"bufio"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestOnlyAChosenAnswerIsWritten(t *testing.T) {
	const before = "version: 6 # kept\nstart: {command: [serve]}\nrequest: {path: /pay}\n"
	q := result.Question{Text: "The log grows.", Example: `{"n": 1}`, Fixes: []result.Fix{
		{If: "this is an effect", Field: "once", Value: "log", List: true},
		{If: "it only logs", Field: "not_compared", Value: "log", List: true},
	}}
	for typed, added := range map[string]string{
		"1\n": "once: [log]\n", "\n3\nyes\n 2 \n": "not_compared: [log]\n", "s\n1\n": "", "": "", strings.Repeat("0\n", 9) + "1\n": "",
	} {
		file := filepath.Join(t.TempDir(), "idemstorm.yaml")
		if err := os.WriteFile(file, []byte(before), 0o600); err != nil {
			t.Fatal(err)
		}
		var shown strings.Builder
		err := Prompt{in: bufio.NewReader(strings.NewReader(typed)), out: &shown, file: file}.ask(t.Context(), []result.Question{q})
		if got, _ := os.ReadFile(file); err != nil || string(got) != before+added || !strings.Contains(shown.String(), `Example      {"n": 1}`) {
			t.Errorf("%q: %v\n%s\n%s", typed, err, got, &shown)
		}
	}
}

func TestOneAnswerAcceptsAllRecommendedLines(t *testing.T) {
	const before = "version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\n"
	questions := []result.Question{
		{Owner: "jobs", Text: "It counts.", Fixes: []result.Fix{
			{Field: "once", Value: "jobs.n", List: true}, {Field: "not_compared", Value: "jobs.n", List: true, Recommended: true},
		}},
		{Owner: "m.example", Text: "It is lost.", Fixes: []result.Fix{{Field: "calls", Value: "{m.example: {may_be: lost}}", Recommended: true}}},
	}
	for typed, added := range map[string]string{
		"a\n": "not_compared: [jobs.n]\ncalls: {m.example: {may_be: lost}}\n", "o\n1\ns\n": "once: [jobs.n]\n", "\ns\n": "", "": "",
	} {
		file := filepath.Join(t.TempDir(), "idemstorm.yaml")
		if err := os.WriteFile(file, []byte(before), 0o600); err != nil {
			t.Fatal(err)
		}
		var shown strings.Builder
		err := Prompt{in: bufio.NewReader(strings.NewReader(typed)), out: &shown, file: file}.review(t.Context(), questions)
		if got, _ := os.ReadFile(file); err != nil || string(got) != before+added {
			t.Errorf("%q: %v\n%s\n%s", typed, err, got, &shown)
		}
	}
}
