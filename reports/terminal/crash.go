package terminal

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// WriteCrashes shows a crash table for the terminal, in at most 100 columns: a block for each step, a line for each fault.
// The findings follow it.
func WriteCrashes(w io.Writer, r schedule.CrashResult) error {
	r = model.EscapeResult(r)
	b := newSheet(w)
	fmt.Fprintf(b, "%s: %d faults at %d steps, %v\n", r.Name, len(r.Points), len(r.Steps), r.Took.Round(1e6))
	step := 0
	for i, p := range r.Points {
		if p.Step != step {
			if actor := crashActor(r, p.Step); actor != crashActor(r, step) {
				fmt.Fprintf(b, "  After the answer, in the background (%s):\n", r.Actors[actor])
			}
			step = p.Step
			text, number := schedule.OneLine(p.SQL), strconv.Itoa(p.Step)
			if p.Kind == schedule.Commit {
				text = "commits " + text
			}
			for _, line := range wording.WrapLines(text, b.columns-4, 2) {
				fmt.Fprintf(b, "%3s %s\n", number, line)
				number = ""
			}
		}
		// Faults that ended alike at a step stand in one line.
		alike := func(other schedule.CrashPoint) bool {
			return other.Step == p.Step && describeOutcome(other) == describeOutcome(p)
		}
		clean := len(p.Outcome.Violated) == 0
		if clean && slices.ContainsFunc(r.Points[:i], alike) {
			continue
		}
		names := []string{p.Fault}
		for _, other := range r.Points[i+1:] {
			if clean && alike(other) {
				names = append(names, other.Fault)
			}
		}
		for _, line := range wording.WrapLines(strings.Join(names, ", ")+": "+describeOutcome(p), b.columns-5, 4) {
			fmt.Fprintf(b, "     %s\n", line)
		}
		if p.Late != "" && !clean {
			for _, line := range wording.WrapLines(lateText(p), b.columns-5, 4) {
				fmt.Fprintf(b, "     %s\n", line)
			}
		}
	}
	for _, why := range r.Open {
		for _, line := range wording.WrapLines("open: "+why, b.columns-2, 4) {
			fmt.Fprintf(b, "  %s\n", line)
		}
	}
	for _, note := range r.Notes {
		for _, line := range wording.WrapLines("note: "+note, b.columns-2, 4) {
			fmt.Fprintf(b, "  %s\n", line)
		}
	}
	writeCoverage(b, r.Assumed, r.NotChecked, r.Network)
	for _, f := range model.CrashFindings(r) {
		b.WriteString("\n")
		b.finding(f.Harm(), f)
	}
	fmt.Fprintf(b, "%s\n", r.Sentence())
	_, err := w.Write(b.Bytes())
	return err
}

// lateText says what arrived after the retry.
func lateText(p schedule.CrashPoint) string {
	return "The service answered without waiting for this, and it arrived after the retry: " + p.Late
}

// describeOutcome says how a crash point ended for the client and in the rows. Points that violate something are equal to no other.
func describeOutcome(p schedule.CrashPoint) string {
	text := fmt.Sprintf("the client saw %s, then %s; %s", p.Saw, p.Final, model.LeftBehind(p.Outcome))
	if len(p.Outcome.Violated) > 0 {
		text += " ✗"
	}
	return text
}

// crashActor is the actor that takes a step, from 1: the request, or a job.
func crashActor(r schedule.CrashResult, step int) int {
	if step < 1 || step > len(r.Steps) || r.Steps[step-1].Actor >= len(r.Actors) {
		return 0
	}
	return max(0, r.Steps[step-1].Actor)
}
