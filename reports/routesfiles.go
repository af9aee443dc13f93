package reports

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/verdict"
)

func routesHTML(w io.Writer, v routesView) error {
	return pages().ExecuteTemplate(w, "routes", struct {
		pageHead
		Test routesView
	}{newPageHead(strings.ToUpper(v.Word)+": "+v.Name+" – Idemstorm", stylesheet), v})
}

func (v routesView) alerts() (alerts []Alert) {
	for _, l := range v.Lines {
		if l.Own != nil {
			alerts = append(alerts, l.Own.alerts()...)
		}
	}
	return alerts
}

// routesSARIF has a result for each finding, and a notification for each route without one.
func routesSARIF(w io.Writer, v routesView) error {
	notes := asWarnings(append(v.reviewLines(), v.Unnamed...))
	for _, l := range v.Lines {
		if level := map[verdict.Status]string{verdict.Held: "note", verdict.NotJudged: "note", verdict.Inconclusive: "warning"}[l.Status]; level != "" {
			notes = append(notes, sarifNotification{level, sarifMessage(l.Title + ": " + l.Says)})
		}
	}
	return writeSARIF(w, "test", v.alerts(), notes)
}

// routesJUnit writes a case for each route.
func routesJUnit(w io.Writer, v routesView) error {
	suite := junitSuite{Name: v.Name, Properties: []junitProperty{{"exit", fmt.Sprint(v.Exit)}}}
	for _, l := range v.Lines {
		var took time.Duration
		if l.Own != nil {
			for _, row := range l.Own.Rows {
				took += row.Took
			}
		}
		suite.add(verdict.Run{Scenario: "test"}, l.Title, result{l.Status, l.Says, l.details()}, took)
	}
	return v.writeSuite(w, suite)
}

func routesMarkdown(w io.Writer, v routesView) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s %s: %s\n\n| route | result |\n|---|---|\n", v.Glyph, capitalize(v.Word), escapeMarkdown(v.Title))
	p := &printer{width: junitWidth}
	for _, l := range v.Lines {
		fmt.Fprintf(&b, "| %s %s | %s |\n", glyphs[l.Status], escapeMarkdown(l.Title), escapeMarkdown(l.Says))
		if l.Status == verdict.Violated {
			p.worst(l)
		}
	}
	if details := sentence("\n", p.text.String(), v.reviewText(), strings.Join(append(v.Unnamed, v.Coverage...), "\n")); details != "" {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(details))
	}
	_, err := io.WriteString(w, b.String())
	return err
}
