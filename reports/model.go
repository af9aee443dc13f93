package reports

import (
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/model"
)

// Alert is one mistake of the server as a CI server shows it, beside a file of the repository.
type Alert = model.Alert

// RunAlerts are the mistakes that runs have shown, each once, and the crashes of the server.
func RunAlerts(runs ...verdict.Run) (alerts []Alert) { return model.RunAlerts(runs...) }

// ExplorationAlerts are the invariants that an order of the statements breaks.
func ExplorationAlerts(target string, result schedule.Result) []Alert {
	return model.ExplorationAlerts(target, result)
}

// CrashAlerts are the invariants that a failure at a statement breaks.
func CrashAlerts(target string, result schedule.CrashResult) []Alert {
	return model.CrashAlerts(target, result)
}

// CompareExit is the worst exit code, in the order of verdict.Exit. Without any comparison it is inconclusive.
func CompareExit(list []verdict.Comparison) int { return model.CompareExit(list) }

// Names of the files that SaveConformance writes beside the page, IndexFile.
const (
	BadgeFile       = model.BadgeFile
	ConformanceFile = model.ConformanceFile
)

// Names of the files that Save and SaveIndex write.
const (
	HTMLFile     = model.HTMLFile
	IndexFile    = model.IndexFile
	JUnitFile    = model.JUnitFile
	MarkdownFile = model.MarkdownFile
)
