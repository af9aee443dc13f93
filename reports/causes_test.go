package reports

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/annotations"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
)

// recordedStage reads the stage of `idemstorm test` that has found a mistake. `make mistakes RECORD=1` writes them.
func recordedStage(t *testing.T, mistake string) (s Stage) {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", "mistakes", mistake+".json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var recorded struct {
		Stage  string
		Result json.RawMessage
	}
	unpacked, err := gzip.NewReader(file)
	if err == nil {
		err = json.NewDecoder(unpacked).Decode(&recorded)
	}
	result := map[string]any{"explore": &s.Orders, "crash-points": &s.Crashes, "variations": &s.Varied}[recorded.Stage]
	if s.Name = recorded.Stage; result == nil {
		result = &s.Run
	}
	if err == nil {
		err = json.Unmarshal(recorded.Result, result)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Any cause that a report gives must be one of the true ones, and nine in ten mistakes must get the first of them.
func TestEachMistakeOfTheServicesGetsATrueCause(t *testing.T) {
	var causes map[string][]string
	text, err := os.ReadFile(filepath.Join("testdata", "mistakes", "causes.yaml"))
	if err == nil {
		err = yaml.Unmarshal(text, &causes)
	}
	list, readErr := os.ReadFile("../target/cases/services/services.yaml")
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	mistakes, explained := regexp.MustCompile(`/(\w+)\.yaml, env: \{BUG: ([a-z0-9-]+)\}`).FindAllStringSubmatch(string(list), -1), 0
	mistakes = slices.DeleteFunc(mistakes, func(m []string) bool { return m[1] == "evidence" }) // make mistakes leaves them out
	for _, m := range mistakes {
		name := m[1] + "-" + m[2]
		findings := Combined{Stages: []Stage{recordedStage(t, name)}}.view().Findings
		if len(findings) == 0 || len(causes[name]) == 0 || findings[0].Expected == "" || findings[0].Found == "" {
			t.Errorf("%s needs a line in causes.yaml, and a finding with what was expected and found: %+v", name, findings)
			continue
		}
		if regexp.MustCompile(causes[name][0]).MatchString(findings[0].Cause) {
			explained++
		} else {
			t.Logf("%s is not explained: %q", name, findings[0].Cause)
		}
		for _, f := range findings {
			if f.Cause != model.NoCause && !regexp.MustCompile(strings.Join(causes[name], "|")).MatchString(f.Cause) {
				t.Errorf("%s got a cause that is not known to be true: %s", name, f.Cause)
			}
		}
	}
	if t.Logf("%d of %d mistakes are explained", explained, len(mistakes)); len(mistakes) < 70 || 10*explained < 9*len(mistakes) {
		t.Error("these are too few")
	}
}

func TestAnAlertPointsToThePlaceInTheCodeThatTheSQLNames(t *testing.T) {
	s := recordedStage(t, "wallet-check-then-insert")
	tagged := func(step *schedule.Step) { step.SQL += " /*file='%2Freports%2Fsarif.go%3A12'*/" }
	for i := range s.Orders.Schedule.Steps {
		taken := &s.Orders.Schedule.Steps[i]
		tagged(&taken.Step)
		for n := range taken.Ended {
			tagged(&taken.Ended[n].Step)
		}
	}
	for target, want := range map[string]string{"../idemstorm.yaml": `"uri": "../idemstorm.yaml"`, "idemstorm.yaml": `"startLine": 12`} {
		t.Run(target, func(t *testing.T) {
			if target == "idemstorm.yaml" { // only then the file is below the working directory
				t.Chdir("..")
			} else {
				t.Chdir("sarif")
			}
			var b strings.Builder
			err := sarif.WriteSARIF(&b, "test", Combined{Target: target, Stages: []Stage{s}}.Alerts())
			if got := b.String(); err != nil || !strings.Contains(got, want) || !strings.Contains(got, "In the code: /reports/sarif.go:12 (step 1).") {
				t.Errorf("%v:\n%s", err, got)
			}
		})
	}
}

func TestEachReportShowsASourceLineAsText(t *testing.T) {
	s := recordedStage(t, "wallet-check-then-insert")
	source := `{"source": {"file": "sarif.go", "line": 12, "text": "find(<script>\u001b)", "caller": "html.go:7"}}`
	if err := json.Unmarshal([]byte(source), &s.Orders.Schedule.Steps[0].Step); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile("sarif.go", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	c := Combined{Target: "idemstorm.yaml", Stages: []Stage{s}}
	wantParts(t, verdictOf(t, c), "Code", "sarif.go:12 (step 1)", `find(<script>\x1b)`)
	var theAnnotations strings.Builder
	dir := t.TempDir()
	if err := errors.Join(c.Save(dir), annotations.WriteAnnotations(&theAnnotations, c.Alerts())); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(dir + "/report.html")
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, string(page), "at sarif.go:12", "html.go:7", "find(&lt;script&gt;")
	wantParts(t, theAnnotations.String(), "file=sarif.go,line=12,")
}
