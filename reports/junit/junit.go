// Package junit writes results as JUnit XML.
package junit

import (
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// The elements of the JUnit format that all readers accept, in the order that strict readers require.
type (
	junitSuites struct {
		XMLName xml.Name `xml:"testsuites"`
		Name    string   `xml:"name,attr"`
		junitTotals
		Suites []junitSuite `xml:"testsuite"`
	}
	junitTotals struct {
		Tests    int    `xml:"tests,attr"`
		Failures int    `xml:"failures,attr"`
		Errors   int    `xml:"errors,attr"`
		Skipped  int    `xml:"skipped,attr"`
		Time     string `xml:"time,attr"` // seconds
	}
	junitSuite struct {
		Name string `xml:"name,attr"`
		junitTotals
		Timestamp  string          `xml:"timestamp,attr,omitempty"`
		Properties []junitProperty `xml:"properties>property"`
		Cases      []junitCase     `xml:"testcase"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string       `xml:"name,attr"`
		Class   string       `xml:"classname,attr"`
		Time    string       `xml:"time,attr"`
		Skipped *junitResult `xml:"skipped"`
		Error   *junitResult `xml:"error"`
		Failure *junitResult `xml:"failure"`
	}
	junitResult struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes one test suite per run, with one test case per invariant, one per gate, and one for the validity of the run
// itself, so that a run in doubt does not pass. A violation is a failure with the counterexamples as its text, an inconclusive invariant is
// an error, and one that needs another line in the target file is skipped. One that cannot apply is left out. The validity case has the time of the whole run.
func WriteJUnit(w io.Writer, runs ...verdict.Run) error {
	all := junitSuites{Name: "idemstorm"}
	var took time.Duration
	for _, r := range model.EscapeRuns(runs) {
		s := junitSuite{Name: r.Scenario, Properties: []junitProperty{
			{"seed", strconv.FormatUint(r.Seed, 10)},
			{"reproduce", r.Reproduce},
			{"subject", r.Subject},
			{"tool", r.Tool},
			{"exit", strconv.Itoa(r.Verdict.Exit())},
		}}
		if l := r.Verdict.Losses; l != nil {
			s.Properties = append(s.Properties, junitProperty{"acknowledged and lost", strconv.Itoa(len(l.Orders))})
		}
		for _, what := range r.Verdict.NotChecked {
			s.Properties = append(s.Properties, junitProperty{"not checked", what})
		}
		if !r.Started.IsZero() {
			s.Timestamp = r.Started.UTC().Format("2006-01-02T15:04:05")
		}
		// The validity comes first: if it is in doubt, the cases below it are too. A doubt is an error, not a failure: it says nothing about the server.
		valid := outcome{status: result.Held}
		if doubts := model.DoubtNotes(r.Verdict); len(doubts) > 0 {
			valid = outcome{result.Inconclusive, doubts[0], strings.Join(doubts, "\n")}
		}
		s.add(r, "validity of the run", valid, r.Took)
		for _, f := range r.Verdict.Findings {
			if f.Status != result.NotJudged || f.Addable {
				s.add(r, f.Invariant, findingResult(r, f), 0)
			}
		}
		for _, g := range r.Verdict.Gates {
			s.add(r, "gate: "+g.Name, outcome{g.Status, wording.Sentence("; ", model.GateSentence(g), g.Why), ""}, 0)
		}
		s.Time = seconds(r.Took)
		all.addTotals(s.junitTotals)
		all.Suites = append(all.Suites, s)
		took += r.Took
	}
	all.Time = seconds(took)
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return fmt.Errorf("write JUnit: %w", err)
	}
	e := xml.NewEncoder(w)
	e.Indent("", "  ")
	if err := e.Encode(all); err != nil {
		return fmt.Errorf("write JUnit: %w", err)
	}
	_, err := io.WriteString(w, "\n")
	return err
}

// outcome is the result of one test case.
type outcome struct {
	status  result.Status
	message string
	text    string
}

// add maps the four statuses to failure, error, skipped and passed. The zero status is skipped, never passed.
func (s *junitSuite) add(r verdict.Run, name string, res outcome, took time.Duration) {
	c := junitCase{Name: name, Class: wording.Sentence(".", "idemstorm", r.Scenario), Time: seconds(took)}
	detail := &junitResult{Message: res.message, Type: res.status.String(), Text: res.text}
	s.Tests++
	switch res.status {
	case result.Violated:
		c.Failure = detail
		s.Failures++
	case result.Inconclusive:
		c.Error = detail
		s.Errors++
	case result.NotJudged:
		detail.Type = ""
		c.Skipped = detail
		s.Skipped++
	}
	s.Cases = append(s.Cases, c)
}

// findingResult includes every kept counterexample, since many readers can open only the CI page.
func findingResult(r verdict.Run, f verdict.Finding) outcome {
	res := outcome{status: f.Status, message: f.Why}
	if f.Status != result.Violated {
		return res
	}
	if res.message = wording.Sentence(" ", model.NewViolation(f).Sentence, model.Tolerated(f)); !f.Fails() {
		res.status = result.NotJudged // shown, and no failure
	}
	p := &terminal.Printer{Width: terminal.FileWidth}
	for _, v := range f.Violations {
		p.Example(model.NewExample(r, f, v))
		p.Line("")
	}
	p.Command("reproduce: ", r.Reproduce)
	res.text = "\n" + p.Text.String()
	return res
}

func (t *junitTotals) addTotals(o junitTotals) {
	t.Tests += o.Tests
	t.Failures += o.Failures
	t.Errors += o.Errors
	t.Skipped += o.Skipped
}

// seconds is the unit of the format.
func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 3, 64) }
