package model

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// FaultRow is one line of the faults table as every format shows it.
type FaultRow struct {
	verdict.Window
	Story string // what it does, in a sentence
}

func FaultRows(r verdict.Run) []FaultRow {
	var rows []FaultRow
	for _, w := range r.Windows {
		row := FaultRow{Window: w}
		if i := slices.IndexFunc(r.Faults, func(f history.Fault) bool { return f.ID == w.Fault }); i >= 0 {
			row.Story = wording.Capitalize(r.Faults[i].Info)
		}
		rows = append(rows, row)
	}
	return rows
}

// ErrorCount is a dash for an older run.
func (f FaultRow) ErrorCount() string { return known(f.Window.Errors) }

// ErrorsOutsideFaults is what the errors of the faults leave of all errors.
func ErrorsOutsideFaults(r verdict.Run) string {
	rest := NewFailureTable(r).ErrorCount
	for _, w := range r.Windows {
		if w.Errors == nil {
			return wording.Dash
		}
		rest -= *w.Errors
	}
	return wording.Count(rest)
}

// struckPart words the paths of a fault on both the key store and the database.
func struckPart(on string) string {
	if rest, isBoth := strings.CutPrefix(on+" ", "both "); isBoth && !strings.HasPrefix(rest, "paths") {
		return strings.TrimSpace("store and database " + rest)
	}
	return on
}

// Number identifies a fault in tables and on the timeline.
func (f FaultRow) Number() string { return faultNumber(f.Fault) }

func faultNumber(id int) string { return "#" + strconv.Itoa(id) }

// Title names the fault and what it strikes.
func (f FaultRow) Title() string { return wording.Sentence(" on ", f.Kind, struckPart(f.On)) }

// From is when the fault began.
func (f FaultRow) From() string { return wording.Duration(time.Duration(f.FromNS)) }

// Until is when the fault had healed.
func (f FaultRow) Until() string {
	if f.UntilNS == 0 {
		return wording.Dash
	}
	return wording.Duration(time.Duration(f.UntilNS))
}

// Settlements count the deliveries to a consumer: acknowledged, requeued, dead-lettered, and not settled.
func (f FaultRow) Settlements() []int64 {
	return []int64{f.Answers.OK, f.Answers.Failed, f.Answers.Other, f.Answers.None}
}

// Open is the number of struck keys without a final answer when the fault had healed.
func (f FaultRow) Open() string {
	if f.UntilNS == 0 {
		return wording.Dash
	}
	return wording.Count(f.Unsettled)
}

// Settled is the time from the heal until the last of those keys had its final answer.
func (f FaultRow) Settled() string {
	if f.Longest == 0 {
		return wording.Dash
	}
	return wording.Duration(f.Longest)
}

// Errors is the time from the heal until the last error.
func (f FaultRow) Errors() string {
	switch {
	case f.BackWhy != "":
		return wording.Dash
	case f.Back == 0:
		return "at once"
	}
	return wording.Duration(f.Back)
}

// ExecutedTwice is a count, or a dash where it was not judged. Keys that may run twice follow it.
func (f FaultRow) ExecutedTwice() string {
	if f.FailedOpen > 0 {
		return known(f.Twice) + " + " + wording.Count(f.FailedOpen) + " fail-open"
	}
	return known(f.Twice)
}

// AckedAndLost is a count, or a dash where it was not judged.
func (f FaultRow) AckedAndLost() string { return known(f.Lost) }

// NeverSettled is a count, or a dash where it was not judged.
func (f FaultRow) NeverSettled() string { return known(f.Stuck) }

func known(n *int64) string {
	if n == nil {
		return wording.Dash
	}
	return wording.Count(*n)
}

// HasViolation says whether a key was executed twice, lost or stuck during the fault.
func (f FaultRow) HasViolation() bool {
	for _, n := range []*int64{f.Twice, f.Lost, f.Stuck} {
		if n != nil && *n > 0 {
			return true
		}
	}
	return false
}

// FaultCheck is the result of one invariant for each fault of a run.
type FaultCheck struct {
	Invariant string
	Status    result.Status
	Cells     []string // one for each fault: the number looked at, and of violations
	Examples  []string // one violation for each fault that has some
}

func FaultInvariants(r verdict.Run) (list []FaultCheck) {
	for _, f := range r.Verdict.Findings {
		if len(f.Faults) == 0 || len(r.Windows) == 0 {
			continue
		}
		c := FaultCheck{Invariant: f.Invariant, Status: f.Status}
		for _, t := range f.Faults {
			cell := wording.Count(t.Looked)
			if t.Count > 0 {
				cell += ", " + wording.Count(t.Count) + " broken"
				c.Examples = append(c.Examples, faultNumber(t.Fault)+": "+t.Example)
			}
			c.Cells = append(c.Cells, cell)
		}
		list = append(list, c)
	}
	return list
}

// SharedKeysNote explains keys that are counted more than once; "" if there are none.
func SharedKeysNote(r verdict.Run) string {
	shared := false
	for _, w := range r.Windows {
		shared = shared || w.Shared > 0
	}
	if !shared {
		return ""
	}
	return "A key that several faults affected counts for each of them; \"shared\" is the number of such keys."
}
