package junit

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// WriteTest writes a case for each stage. One more keeps a test from passing whose stages did not all run.
func WriteTest(w io.Writer, v model.Test) error {
	suite := junitSuite{Name: v.Name, Properties: []junitProperty{{"exit", fmt.Sprint(v.Exit)}}}
	class := verdict.Run{Scenario: "test"}
	for _, row := range v.WholeRows() {
		message := row.NotRun
		for _, q := range row.Questions {
			message = wording.Sentence("; ", message, q.String())
		}
		for _, f := range row.Findings {
			message = wording.Sentence(" ", message, f.Sentence)
		}
		suite.add(class, row.Name, outcome{row.Status, row.Word + ": " + message, terminal.FindingsText(row.Findings)}, row.Took)
	}
	if line := v.UntestedLine(); line != "" {
		suite.add(class, "other endpoints", outcome{result.NotJudged, line, line}, 0)
	}
	if unnamed := strings.Join(v.Unnamed, "\n"); unnamed != "" {
		suite.add(class, "unnamed connections", outcome{result.NotJudged, v.Unnamed[0], unnamed}, 0)
	}
	if v.Exit == verdict.ExitInconclusive {
		suite.add(class, "all stages", outcome{result.Inconclusive, wording.Sentence("; ", v.Title, v.Stopped()), terminal.ReviewText(v) + v.MoreTime}, 0)
	}
	return writeSuite(v, w, suite)
}

func writeSuite(v model.Test, w io.Writer, suite junitSuite) error {
	suite.Time = seconds(v.Took)
	text, err := xml.MarshalIndent(junitSuites{Name: "idemstorm", junitTotals: suite.junitTotals, Suites: []junitSuite{suite}}, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}

// WriteRoutes writes a case for each route.
func WriteRoutes(w io.Writer, v model.Routes) error {
	suite := junitSuite{Name: v.Name, Properties: []junitProperty{{"exit", fmt.Sprint(v.Exit)}}}
	for _, l := range v.Lines {
		var took time.Duration
		if l.Own != nil {
			for _, row := range l.Own.Rows {
				took += row.Took
			}
		}
		suite.add(verdict.Run{Scenario: "test"}, l.Title, outcome{l.Status, l.Story(), terminal.Details(l)}, took)
	}
	return writeSuite(v.Test, w, suite)
}
