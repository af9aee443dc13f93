package reports

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/verdict"
)

func (v combinedView) alerts() (alerts []Alert) {
	for _, f := range v.Findings {
		text := sentence("\n", sentence(": ", v.Request, f.Sentence), f.Fault, f.Cause, offerText(f.Offer))
		a := newAlert(f.Checks[0], text, v.Target, f.Reproduce).at(f.Places)
		if a.Accepted = f.Accepted != ""; a.Accepted {
			a.Text += "\nAccepted: " + f.Accepted
		}
		alerts = append(alerts, a)
	}
	return alerts
}

func testSARIF(w io.Writer, v combinedView) error {
	warnings := v.reviewLines()
	if len(v.Untested) > 0 {
		warnings = append(warnings, v.UntestedLine())
	}
	return writeSARIF(w, "test", v.alerts(), asWarnings(append(warnings, v.Unnamed...)))
}

// reviewLines has one text for each question, and then the next step.
func (v combinedView) reviewLines() (lines []string) {
	for _, group := range v.Review() {
		p := &printer{width: junitWidth}
		p.group(group)
		lines = append(lines, strings.TrimSpace(strings.TrimPrefix(p.text.String(), "? ")))
	}
	if next := v.NextStep(); next != nil {
		lines = append(lines, next.String())
	}
	return lines
}

func testHTML(w io.Writer, v combinedView) error {
	return pages().ExecuteTemplate(w, "combined", struct {
		pageHead
		Test combinedView
	}{newPageHead(strings.ToUpper(v.Word)+": "+v.Name+" – Idemstorm", stylesheet), v})
}

// testJUnit writes a case for each stage. One more keeps a test from passing whose stages did not all run.
func testJUnit(w io.Writer, v combinedView) error {
	suite := junitSuite{Name: v.Name, Properties: []junitProperty{{"exit", fmt.Sprint(v.Exit)}}}
	class := verdict.Run{Scenario: "test"}
	for _, row := range v.Rows {
		message := row.NotRun
		for _, q := range row.Questions {
			message = sentence("; ", message, q.String())
		}
		for _, f := range row.Findings {
			message = sentence(" ", message, f.Sentence)
		}
		suite.add(class, row.Name, result{row.Status, row.Word + ": " + message, findingsText(row.Findings)}, row.Took)
	}
	if line := v.UntestedLine(); line != "" {
		suite.add(class, "other endpoints", result{verdict.NotJudged, line, line}, 0)
	}
	if unnamed := strings.Join(v.Unnamed, "\n"); unnamed != "" {
		suite.add(class, "unnamed connections", result{verdict.NotJudged, v.Unnamed[0], unnamed}, 0)
	}
	if v.Exit == verdict.ExitInconclusive {
		suite.add(class, "all stages", result{verdict.Inconclusive, v.Title, v.reviewText() + v.MoreTime}, 0)
	}
	return v.writeSuite(w, suite)
}

func (v combinedView) writeSuite(w io.Writer, suite junitSuite) error {
	suite.Time = seconds(v.Took)
	text, err := xml.MarshalIndent(junitSuites{Name: "idemstorm", junitTotals: suite.junitTotals, Suites: []junitSuite{suite}}, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}

func testMarkdown(w io.Writer, v combinedView) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s %s: %s\n\n| stage | result | |\n|---|---|---|\n", v.Glyph, capitalize(v.Word), escapeMarkdown(v.Title))
	for _, row := range v.Rows {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", row.Name, row.Word, escapeMarkdown(row.Tried))
	}
	limits := slices.Concat(v.DeadLetters, v.Unnamed, v.Coverage)
	for _, group := range v.Optional {
		limits = append(limits, "Not checked: "+group.String())
	}
	details := sentence("\n", findingsText(v.Findings), v.reviewText(), v.UntestedLine(), v.RewindLine(), strings.Join(limits, "\n"), v.MoreTime)
	if details != "" {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(details))
	}
	_, err := io.WriteString(w, b.String()+ledgerMarkdown(v.Ledger, v.Consumer))
	return err
}
