package terminal

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

type benchLatency struct {
	head, metric string
	optional     bool
}

// benchLatencies are the columns of the latency table: a head without a role belongs to the role before it.
var benchLatencies = []benchLatency{
	{"winner p50", "winner-p50-ns", false},
	{"p90", "winner-p90-ns", true},
	{"p99", "winner-p99-ns", false},
	{"p99.9", "winner-p99.9-ns", false},
	{"max", "winner-max-ns", true},
	{"loser p50", "loser-p50-ns", false},
	{"p99", "loser-p99-ns", false},
	{"replay p50", "replay-p50-ns", false},
	{"p99", "replay-p99-ns", false},
}

// WriteBench writes a benchmark for people at a terminal: for each setting a table of the claim, and for whole requests one of speed,
// one of latency and one of costs.
func WriteBench(w io.Writer, t Terminal, r bench.Result) error {
	if r.Service != nil {
		return writeService(w, t, r)
	}
	p := NewPrinter(t)
	settings := model.BenchSettings(r)
	for _, s := range settings {
		p.paragraph(bold, "── ", s.Title())
		p.paragraph(faint, "   ", s.Noise)
		p.claims(s)
		shown := slices.DeleteFunc(slices.Clone(benchLatencies), func(l benchLatency) bool {
			return s.Duplicates == 1 && strings.HasPrefix(l.metric, string(bench.Loser))
		})
		latencyColumns := []model.Column{{Head: "latency", Flexible: true}}
		for _, l := range shown {
			latencyColumns = append(latencyColumns, model.Column{Head: l.head, Right: true, Optional: l.optional})
		}
		var speeds, latencies, costs [][]string
		for _, r := range s.Rows {
			speeds = append(speeds, []string{r.Series, r.Keys, r.KeysBy, r.Lead, r.LeadBy, r.Floor})
			times := []string{r.Series}
			for _, l := range shown {
				times = append(times, r.Time(l.metric))
			}
			latencies = append(latencies, times)
			costs = append(costs, []string{
				r.Series, r.Each("statements/req"), r.Each("wal-B/req"), r.Time("lock-wait-ns/req"), r.Time("pool-wait-ns/req"), r.Trips, r.Failed,
			})
		}
		speedColumns := []model.Column{
			{Head: "whole requests", Flexible: true},
			{Head: "keys/s", Right: true},
			{Head: "change", Right: true},
			{Head: "winner " + s.Lead, Right: true},
			{Head: "change", Right: true},
		}
		if s.HasFloor {
			speedColumns = append(speedColumns, model.Column{Head: "× pgbench", Right: true})
		}
		for i := range speeds {
			speeds[i] = speeds[i][:len(speedColumns)]
		}
		p.table(0, speedColumns, speeds, nil)
		p.Line("")
		p.table(0, latencyColumns, latencies, nil)
		p.Line("")
		p.table(0, []model.Column{
			{Head: "per request", Flexible: true},
			{Head: "statements", Right: true},
			{Head: "WAL bytes", Right: true},
			{Head: "lock wait", Right: true},
			{Head: "pool wait", Right: true},
			{Head: "trips: winner/replay", Right: true},
			{Head: "failed", Right: true},
		}, costs, nil)
		p.Line("")
	}
	for _, n := range model.BenchNotes(r) {
		p.paragraph(yellow, "· ", n)
	}
	if slices.ContainsFunc(settings, func(s model.BenchSetting) bool { return len(s.Claims) > 0 }) {
		p.paragraph(faint, "", model.ClaimLegend+".")
	}
	p.paragraph(faint, "", model.BenchLegend)
	p.paragraph(faint, "", model.BenchHead(r))
	if cost := model.ProtectionCost(r, settings); cost != "" {
		p.Line("")
		p.paragraph(bold, "", cost)
	}
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write the benchmark: %w", err)
	}
	return nil
}

// claims prints the table of the claim, if it was timed.
func (p *Printer) claims(s model.BenchSetting) {
	if len(s.Claims) == 0 {
		return
	}
	var rows [][]string
	for _, r := range s.Claims {
		rows = append(rows, []string{
			r.Series, r.Time("claim-won-p50-ns"), r.Time("claim-won-p99-ns"), r.Time("claim-taken-p50-ns"), r.Time("claim-taken-p99-ns"), r.ClaimBy,
		})
	}
	p.table(0, []model.Column{
		{Head: "the claim", Flexible: true},
		{Head: "claim p50", Right: true},
		{Head: "claim p99", Right: true},
		{Head: "taken p50", Right: true},
		{Head: "taken p99", Right: true},
		{Head: "change of claim " + s.ClaimLead, Right: true},
	}, rows, nil)
	p.Line("")
}

// WriteBenchComparison writes a comparison for people at a terminal: every change, what pgbench alone did, and the gates last.
func WriteBenchComparison(w io.Writer, t Terminal, c bench.Comparison) error {
	p := NewPrinter(t)
	p.changes("after over before", c.Changes)
	if len(c.Floor) > 0 {
		p.changes("the machine: pgbench alone", c.Floor)
	}
	for _, m := range c.Missing {
		p.paragraph(yellow, "· ", "only in one of the two: "+m)
	}
	judged, worst := c.GateStatus()
	if !judged {
		p.paragraph(faint, "", "No gate is set; see --max-p99-regression, --max-throughput-regression.")
	} else {
		for _, x := range c.Changes {
			switch x.Gate.Status {
			case result.Violated:
				p.paragraph(red, "✗ ", fmt.Sprintf("%v: %s %s, and %s %% were allowed", x.Cell, x.Metric, model.EffectText(x.Effect), wording.FormatNumber(100*x.Gate.Limit)))
			case result.Inconclusive:
				p.paragraph(yellow, "? ", fmt.Sprintf("%v: %s: %s", x.Cell, x.Metric, x.Gate.Why))
			}
		}
		p.paragraph(statusStyle(worst), "", map[result.Status]string{
			result.Held: "✓ every gate was met (exit 0)", result.Violated: "✗ a gate failed (exit 4)",
			result.Inconclusive: "? a gate had too little data: more runs, or a quieter machine (exit 5)",
		}[worst])
	}
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write the comparison: %w", err)
	}
	return nil
}

func (p *Printer) changes(head string, changes []bench.Change) {
	columns := []model.Column{{Head: head, Flexible: true}, {Head: ""}, {Head: "change", Right: true}, {Head: "noise", Right: true}, {Head: "gate"}}
	var rows [][]string
	for _, c := range changes {
		rows = append(rows, []string{c.Cell.String(), c.Metric, model.EffectText(c.Effect), model.NoiseText(c.Effect.Noise), model.GateWords[c.Gate.Status]})
	}
	p.table(0, columns, rows, nil)
	p.Line("")
}
