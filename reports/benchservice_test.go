package reports

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// around is 400 times between one and two times d.
func around(d time.Duration) stats.Summary {
	var set stats.Set
	record := set.Recorder()
	for i := range time.Duration(400) {
		record.Record(stats.Series{}, d+d*i/400)
	}
	record.Flush()
	return set.Summary(stats.Series{})
}

func latencyAround(kind bench.RequestKind, d time.Duration) bench.Latency {
	l := bench.Latency{Kind: kind, Summary: around(d)}
	for i := range time.Duration(8) {
		typical := d * (150 + i) / 100
		l.Rounds = append(l.Rounds, bench.Round{Typical: typical, Even: typical, Odd: typical * (97 + i) / 100})
	}
	return l
}

// sampleService is a service whose claim takes some time.
func sampleService(file string, claim time.Duration) bench.Measured {
	const ms = time.Millisecond
	times := func(d time.Duration) bench.Times { return bench.TimesOf(around(d)) }
	first, insert := 4*ms+claim, "insert into k values (?) -- <script>alert(1)</script>"
	return bench.Measured{
		Name: "shop", File: file, Claim: "the only statement that writes",
		Once: bench.Once{Status: result.Held, Keys: 1200, By: []string{"the totals of all changes"}, NotChecked: []string{"changes in SQLite"}},
		Latency: []bench.Latency{
			latencyAround(bench.FirstRequest, first), latencyAround(bench.ReplayRequest, 2*ms),
			latencyAround(bench.KeylessRequest, 4*ms), latencyAround(bench.ProxiedRequest, first+ms/2),
		},
		Traces: []bench.Trace{{
			Kind: bench.FirstRequest, Total: times(first), Outside: times(3 * ms), RoundTrips: 2, Commits: 1, Connections: 1,
			Statements: []bench.Statement{
				{Store: "Redis", Text: "GET session:?", Start: ms, Times: times(ms)},
				{Store: "PostgreSQL", Text: insert, Start: 3 * ms, Times: times(claim), Claim: true},
			},
		}},
		Contention: &bench.Contention{
			Duplicates: 4, Wait: times(2 * ms), Statements: []bench.WaitingStatement{{Text: insert, Claim: true, Alone: claim, Times: times(first), Share: 1}},
		},
		Storm: &bench.Storm{
			Rate: 50, StormRate: 100, Burst: 16, Quiet: latencyAround(bench.FirstRequest, first), During: latencyAround(bench.FirstRequest, 3*first),
		},
		Search: &bench.RateSearch{Limit: 50 * ms, Steps: []bench.RateStep{
			{Rate: 100, Requests: 400, Times: times(first)},
			{Rate: 200, Requests: 400, Over: 90, Times: times(30 * ms), Late: 40 * ms, Generator: true},
		}},
	}
}

func serviceResult(targets ...bench.Measured) bench.Result {
	return bench.Result{
		Schema: bench.Schema, Kind: bench.KindService, Tool: "test", Seed: 7, Runs: 8, Took: time.Minute,
		Service: &bench.Service{Rate: 100, MaxRegression: 0.1, Targets: targets},
	}
}

func TestASavedBenchmarkOfServicesIsShownAsBefore(t *testing.T) {
	dir := t.TempDir()
	if err := SaveBench(dir, serviceResult(sampleService("new.yaml", 6*time.Millisecond), sampleService("old.yaml", time.Millisecond))); err != nil {
		t.Fatal(err)
	}
	r, err := bench.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	var text, page bytes.Buffer
	if err := terminal.WriteBench(&text, terminal.Terminal{Width: 110}, r); err != nil {
		t.Fatal(err)
	}
	compare(t, "bench-service.txt", text.String())
	if err := html.WriteBenchHTML(&page, r); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`class="bar claim"`, `class="limit"`, "&lt;script&gt;", "The load generator is the limit"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	for _, unwanted := range []string{"<script>alert", "NaN", "ZgotmplZ"} {
		if strings.Contains(page.String(), unwanted) {
			t.Errorf("the page has %s", unwanted)
		}
	}
}

func TestAServiceThatExecutesTwiceGetsNoFigures(t *testing.T) {
	m := sampleService("new.yaml", time.Millisecond)
	m.Once = bench.Once{Status: result.Violated, Why: "Key k was executed 2 times"}
	var both bytes.Buffer
	if err := terminal.WriteBench(&both, terminal.Terminal{}, serviceResult(m)); err != nil {
		t.Fatal(err)
	}
	if err := html.WriteBenchHTML(&both, serviceResult(m)); err != nil {
		t.Fatal(err)
	}
	if strings.Count(both.String(), m.Once.Why) != 2 || strings.Contains(both.String(), " ms") {
		t.Error(both.String())
	}
}
