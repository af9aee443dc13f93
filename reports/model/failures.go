package model

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// FailureTable is the attempts of a run without a success, as every format shows them.
type FailureTable struct {
	Errors, Others         []FailureRow // the others are refusals, and attempts that the client gave up
	ErrorCount, OtherCount int64
}

// FailureRow is one status with one text.
type FailureRow struct {
	Label, Text, Count, First, Last string
}

// NewFailureTable keeps the order of the run.
func NewFailureTable(r verdict.Run) (t FailureTable) {
	for _, f := range r.Failures {
		a := history.Attempt{Outcome: history.Returned, Status: f.Status, Cause: f.Cause}
		if f.Status == 0 {
			a.Outcome = history.Outcome(f.Ended)
		}
		row := FailureRow{
			Label: label(a, f.Ended, contract.WordsOf(r.Consumer)), Count: wording.Count(f.Count),
			First: wording.Duration(time.Duration(f.FirstNS)), Last: wording.Duration(time.Duration(f.LastNS)),
		}
		if a.Outcome == history.Cut { // each has its own number of bytes
			row.Label = "cut short by the client"
		}
		if !r.Consumer { // only its gateway has seen a body
			row.Text = f.Text
		}
		if f.Error {
			t.Errors, t.ErrorCount = append(t.Errors, row), t.ErrorCount+f.Count
		} else {
			t.Others, t.OtherCount = append(t.Others, row), t.OtherCount+f.Count
		}
	}
	return t
}

// ErrorCount is a dash for a run that was saved without its errors.
func ErrorCount(r verdict.Run) string {
	answers := r.Counts.Answers
	if len(r.Failures) == 0 && r.Counts.Lost+r.Counts.Unsent+answers["failed"]+answers["store-down"]+answers["rate-limited"] > 0 {
		return wording.Dash
	}
	return wording.Count(NewFailureTable(r).ErrorCount)
}
