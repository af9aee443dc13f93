package model

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Alert is one mistake of the server as a CI server shows it, beside a file of the repository.
type Alert struct {
	Invariant string
	Text      string // what happened, how the mistake is usually made, and the command that shows it again
	File      string // the place in the code, or else the target file, with slashes; "" for the bundled server
	Line      int    // in File; 0 if it is not known
	Accepted  bool   // the target file knows it, so it is only a warning
	Warning   bool   // only an answer is wrong
	Route     string // of a test
	Harms     string // tells apart the alerts of one invariant and route, and is the same in each test
}

func LevelOf(a Alert) string {
	if a.Accepted || a.Warning {
		return "warning"
	}
	return "error"
}

// RunAlerts are the mistakes that runs have shown, each once, and the crashes of the server.
func RunAlerts(runs ...verdict.Run) (alerts []Alert) {
	runs = EscapeRuns(runs)
	for _, run := range runs {
		for _, crash := range run.Crashes {
			alerts = append(alerts, newAlert("stays-up", crash.Sentence()+".", run.Target, run.Reproduce))
		}
	}
	for _, m := range GroupByMistake(runs...) {
		a := newAlert(m.Finding.Invariant, wording.Sentence("\n", m.Sentence(), m.Cause(), cause.Where(m.Places()), Tolerated(m.Finding)), m.Run.Target, m.Run.Reproduce).at(m.Places())
		a.Accepted, a.Warning = m.Finding.Accepted != "", m.Finding.Warning
		alerts = append(alerts, a)
	}
	return alerts
}

// ExplorationAlerts are the invariants that an order of the statements breaks.
func ExplorationAlerts(target string, result schedule.Result) []Alert {
	result = EscapeResult(result)
	alerts := leadAlerts(target, ExplorationLead(result), result.Command)
	if result.Schedule == nil {
		return alerts
	}
	for i := range alerts {
		alerts[i] = alerts[i].at(cause.OfSchedule(result.Schedule).Places)
	}
	return alerts
}

// CrashAlerts are the invariants that a failure at a statement breaks.
func CrashAlerts(target string, result schedule.CrashResult) []Alert {
	result = EscapeResult(result)
	alerts := leadAlerts(target, CrashLead(result), result.Command)
	if findings := crashFindings(result, contract.WordsOf(IsDelivered(result.Steps))); len(alerts) > 0 && len(findings) > 0 {
		alerts[0] = alerts[0].at(findings[0].Places)
	}
	return alerts
}

func leadAlerts(target string, l Lead, command string) (alerts []Alert) {
	for _, v := range l.Broken {
		alerts = append(alerts, newAlert(v.Invariant, wording.Sentence("\n", v.Sentence, l.Advice), target, command))
		l.Advice = "" // it explains the first one
	}
	return alerts
}

func newAlert(invariant, text, target, command string) Alert {
	if target != "" {
		target = filepath.ToSlash(filepath.Clean(target))
	}
	if command != "" {
		text += "\nRun it again: " + command
	}
	return Alert{Invariant: invariant, Text: text, File: target}
}

func (v Test) Alerts() (alerts []Alert) {
	for _, f := range v.Findings {
		text := wording.Sentence("\n", wording.Sentence(": ", v.Request, f.Sentence), f.Fault, f.Cause, cause.Where(f.Places), OfferText(f.Offer))
		a := newAlert(f.Checks[0], text, v.Target, f.Reproduce)
		a.Route, a.Harms, a.Line = v.Request, f.harms, lineOfRoute(v.Target, v.Request)
		a = a.at(f.Places)
		a.Accepted, a.Warning = f.Accepted != "", f.Warning
		if a.Warning {
			a.Text += "\n" + WhyWarning
		}
		if a.Accepted {
			a.Text += "\nAccepted: " + f.Accepted
		}
		alerts = append(alerts, a)
	}
	return alerts
}

// lineOfRoute is the first line of a target file that names a route or its path; 0 if none does.
func lineOfRoute(file, route string) int {
	text, err := os.ReadFile(file)
	_, path, found := strings.Cut(route, " ")
	if err != nil || !found {
		return 0
	}
	named, err := regexp.Compile(`^[^#]*(` + regexp.QuoteMeta(route) + `|path: *["']?` + regexp.QuoteMeta(path) + `)(["',:?\]}]|\s*$)`)
	if err != nil {
		return 0
	}
	return slices.IndexFunc(strings.Split(string(text), "\n"), named.MatchString) + 1
}

func (v Routes) Alerts() (alerts []Alert) {
	for _, l := range v.Lines {
		if l.Own != nil {
			alerts = append(alerts, l.Own.Alerts()...)
		}
	}
	return alerts
}
