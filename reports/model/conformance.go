package model

import (
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Names of the files that SaveConformance writes beside the page, IndexFile.
const (
	ConformanceFile = "conformance.json"
	BadgeFile       = "badge.svg"
)

// RowStatus is the status of a check with the same glyph and colour as a requirement. Red is for what a service must do.
func RowStatus(r verdict.Requirement) result.Status {
	switch {
	case r.Result == verdict.Passed:
		return result.Held
	case r.Result == verdict.Failed && r.Level.IsRequired():
		return result.Violated
	case r.Result == verdict.Failed, r.Level.IsRequired():
		return result.Inconclusive
	}
	return result.NotJudged
}

// RowSymbol tells results apart without colours.
func RowSymbol(r verdict.Requirement) string {
	return map[verdict.Result]string{verdict.Passed: "✓", verdict.Failed: "✗", verdict.NotTested: "–"}[r.Result]
}
