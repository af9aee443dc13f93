package reports

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// Save writes report.html, junit.xml, results.sarif and summary.md into a folder that exists.
func (c Combined) Save(dir string) error {
	if len(c.Routes) > 0 {
		return c.routesIn(dir).save(dir)
	}
	v := c.viewIn(dir)
	return errors.Join(
		atomicfile.Write(filepath.Join(dir, HTMLFile), v.writeHTML),
		atomicfile.Write(filepath.Join(dir, JUnitFile), v.writeJUnit),
		atomicfile.Write(filepath.Join(dir, MarkdownFile), v.writeMarkdown),
		atomicfile.Write(filepath.Join(dir, SARIFFile), v.writeSARIF),
	)
}

// Alerts are the findings, the accepted ones too.
func (c Combined) Alerts() []Alert {
	if len(c.Routes) > 0 {
		return c.routesIn("DIR").alerts()
	}
	return c.view().alerts()
}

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

func (v combinedView) writeSARIF(w io.Writer) error {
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
		group.print(p)
		lines = append(lines, strings.TrimSpace(strings.TrimPrefix(p.text.String(), "? ")))
	}
	if next := v.NextStep(); next != nil {
		lines = append(lines, next.String())
	}
	return lines
}

func (v combinedView) writeHTML(w io.Writer) error {
	return pages().ExecuteTemplate(w, "combined", struct {
		pageHead
		Test combinedView
	}{newPageHead(strings.ToUpper(v.Word)+": "+v.Name+" – Idemstorm", stylesheet), v})
}

// writeJUnit writes a case for each stage. One more keeps a test from passing whose stages did not all run.
func (v combinedView) writeJUnit(w io.Writer) error {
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

func (v combinedView) writeMarkdown(w io.Writer) error {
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
