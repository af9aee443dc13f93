package services_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

const baselineFile = "baseline.yaml"

// baseline has the verdict of each service and mistake, by its name.
type baseline map[string]string

func (s listed) name() string {
	return strings.TrimSuffix(strings.TrimSuffix(filepath.Base(s.Target), ".yaml")+"-"+s.Env.BUG, "-")
}

func readBaseline(t *testing.T) baseline {
	b := baseline{}
	text, err := os.ReadFile(baselineFile)
	if err == nil {
		err = yaml.Unmarshal(text, &b)
	}
	if err != nil {
		t.Fatal(err)
	}
	if b == nil {
		return baseline{}
	}
	return b
}

// outcome is what one run of idemstorm test has shown.
type outcome struct {
	word   string   // passed or failed
	checks []string // that have failed, sorted
	cutOff []string // stages that the clock has ended, or has kept from beginning
}

// complete returns the line of the baseline for a test with the defaults. A failed test ends early, so a known check
// may be missing. Then finish runs the stages that owe it to their end, and returns their failed checks.
func complete(known string, got outcome, finish func(stages []string) []string) string {
	words := slices.Clone(got.checks)
	finished := map[string][]string{}
	_, checks, _ := strings.Cut(known, " ")
	for word := range strings.FieldsSeq(checks) {
		check, stage, hasStage := strings.Cut(word, "@")
		if i := slices.Index(words, check); i >= 0 {
			words[i] = word
			continue
		}
		stages := got.cutOff
		if hasStage {
			stages = []string{stage}
		}
		if _, ran := finished[stage]; !ran && len(stages) > 0 {
			finished[stage] = finish(stages)
		}
		if slices.Contains(finished[stage], check) {
			words = append(words, word)
		}
	}
	slices.Sort(words)
	return strings.Join(append([]string{got.word}, words...), " ")
}

// endAtPairs are the mistakes that a race of two different requests shows first. That ends the test, so the defaults
// must fail serializable, and a named stage must fail the expected check.
var endAtPairs = []string{"wallet-balance-read-then-written", "gifts-stock-read-then-written", "queue-job-not-locked"}

func TestEachMistakeRequiresTheCheckThatNamesIt(t *testing.T) {
	known := readBaseline(t)
	failure := regexp.MustCompile(`^failed( [\w-]+(@[\w-]+)?)+$`)
	for _, s := range listedServices(t) {
		switch line := known[s.name()]; {
		case s.Expect == "":
			if line != "passed" {
				t.Errorf("%s is correct, and has %q", s.name(), line)
			}
		case !failure.MatchString(line):
			t.Errorf("%s has %q; want a failure without an optional check", s.name(), line)
		case slices.Contains(endAtPairs, s.name()):
			if !slices.Contains(strings.Fields(line), "serializable") || !strings.Contains(line, " "+s.Expect+"@") {
				t.Errorf("%s has %q; the defaults must fail serializable, and a stage %s", s.name(), line, s.Expect)
			}
		case !slices.Contains(strings.Fields(line), s.Expect):
			t.Errorf("%s has %q; the defaults must fail %s", s.name(), line, s.Expect)
		}
		delete(known, s.name())
	}
	if len(known) > 0 {
		t.Errorf("services.yaml lacks %v", known)
	}
}

func TestOnlyTheStagesThatOweACheckMayAddIt(t *testing.T) {
	finds := map[string][]string{"answers": {"b", "other"}, "compete": {"c"}}
	for name, c := range map[string]struct{ known, checks, cutOff, want string }{
		"all are shown":          {"failed a c@race", "a c", "", "failed a c@race"},
		"a stage was cut off":    {"failed a b", "a", "answers", "failed a b"},
		"none was cut off":       {"failed a b", "a", "", "failed a"},
		"another was cut off":    {"failed a b", "a", "compete", "failed a"},
		"its stage shows it":     {"failed a c@compete", "a", "", "failed a c@compete"},
		"its stage does not":     {"failed a b@compete", "a", "answers", "failed a"},
		"a further check failed": {"failed a", "a b", "", "failed a b"},
	} {
		first := outcome{"failed", strings.Fields(c.checks), strings.Fields(c.cutOff)}
		if got := complete(c.known, first, func(stages []string) []string { return finds[stages[0]] }); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
