package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// The bounds of a total outage.
const (
	slack      = 250 * time.Millisecond // beyond the server's own deadline
	recovery   = 2 * time.Second        // until errors are over
	growth     = 0.10                   // of the level, in a minute of the outage's plateau
	spareBytes = 4 << 20                // what the garbage collector may keep

	spareGoroutines = 50 // noise of one sample a quarter of a second; one in a hundred requests that leaks is 300 in a minute
)

// outcome is the result of one outage.
type outcome struct {
	kind    string
	samples []sample
	doubts  []string
	window  verdict.Window
	verdict verdict.Verdict
	inside  int             // requests sent and ended wholly inside the outage
	refused int             // of them, those answered 503 by the key store's absence
	other   int             // of them, those answered in any other way
	slowest time.Duration   // of all inside
	later   []requestCounts // what ended after the heal, by half seconds
}

// requestCounts counts the requests that ended in one stretch of time.
type requestCounts struct{ ok, refused, other int }

const stretch = 500 * time.Millisecond

// read judges the run and counts its answers.
func (f *outcome) read(in invariant.Input) error {
	run := verdict.Run{Verdict: invariant.Judge(in)}
	invariant.Summarize(in, &run)
	if len(run.Windows) != 1 {
		return fmt.Errorf("%d faults in the history, want 1", len(run.Windows))
	}
	f.window, f.verdict = run.Windows[0], run.Verdict
	var began, healing int64 // the time that lies wholly inside the outage
	for _, e := range run.Faults {
		switch e.Phase {
		case history.FaultBegan:
			began = e.AtNS
		case history.FaultHealing:
			healing = e.AtNS
		}
	}
	for e, err := range in.Events {
		if err != nil {
			return err
		}
		a := e.Attempt
		if a == nil {
			continue
		}
		refused := in.Contract.Classify(a.Status, a.Marked, a.Body) == contract.AnswerStoreDown
		switch {
		case a.DoneNS > f.window.UntilNS:
			place := int(time.Duration(a.DoneNS-f.window.UntilNS) / stretch)
			for len(f.later) <= place {
				f.later = append(f.later, requestCounts{})
			}
			switch t := &f.later[place]; {
			case a.Status/100 == 2:
				t.ok++
			case refused:
				t.refused++
			default:
				t.other++
			}
		case a.SentNS >= began && a.DoneNS <= healing:
			f.inside++
			f.slowest = max(f.slowest, time.Duration(a.DoneNS-a.SentNS))
			if a.Outcome == history.Returned && refused {
				f.refused++
			} else if a.Outcome == history.Returned {
				f.other++
			}
		}
	}
	return nil
}

// missing are the bounds that were not met.
func (f outcome) missing() (list []string) {
	miss := func(missed bool, what string) {
		if missed {
			list = append(list, what)
		}
	}
	miss(f.inside == 0 || f.refused != f.inside, "an answer that is no 503")
	miss(f.slowest > deadline+slack, "a 503 too late")
	miss(!f.fitLevelPart(extraMemory).isLevel(spareBytes), "memory is not flat")
	miss(!f.fitLevelPart(extraGoroutines).isLevel(spareGoroutines), "goroutines are not flat")
	miss(f.window.BackWhy != "" || f.window.Back > recovery, "recovery")
	for _, finding := range f.verdict.Findings {
		miss(finding.Status == result.Violated && finding.Claimed, finding.Invariant)
	}
	return list
}

// String is the report of one outage.
func (f outcome) String() string {
	var b strings.Builder
	length := time.Duration(f.window.UntilNS - f.window.FromNS).Round(10 * time.Millisecond)
	load := "unknown" // a busy machine is late by itself
	if text, err := os.ReadFile("/proc/loadavg"); err == nil {
		load = strings.Join(strings.Fields(string(text))[:3], " ")
	}
	fmt.Fprintf(&b, "%s of the key store for %v; load average %s\n", f.kind, length, load)
	fmt.Fprintf(&b, "  answers     %d of %d requests inside were answered 503 idempotency_store_unavailable, %d otherwise\n", f.refused, f.inside, f.other)
	fmt.Fprintf(&b, "  slowest     %v, the bound is %v\n", f.slowest.Round(time.Millisecond), deadline+slack)
	f.writeSeries(&b)
	why := ""
	if f.window.BackWhy != "" {
		why = " (not known: " + f.window.BackWhy + ")"
	}
	fmt.Fprintf(&b, "  recovery    errors over %v after the heal%s, the bound is %v\n", f.window.Back.Round(time.Millisecond), why, recovery)
	b.WriteString("  afterwards  by half seconds: executed / refused for the store / otherwise:")
	for _, t := range f.later {
		fmt.Fprintf(&b, " %d/%d/%d", t.ok, t.refused, t.other)
	}
	b.WriteString("\n")
	for _, finding := range f.verdict.Findings {
		if finding.Claimed {
			fmt.Fprintf(&b, "  %s: %s, %d %s\n", finding.Invariant, finding.Status, finding.Looked, finding.Unit)
		}
	}
	for _, doubt := range f.doubts {
		fmt.Fprintln(&b, "  doubt:", doubt)
	}
	for _, missed := range f.missing() {
		fmt.Fprintln(&b, "  MISSED:", missed)
	}
	return b.String()
}
