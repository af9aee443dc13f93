package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

const (
	duplicates = 10 // operations of one key
	users      = 100
	cash       = int64(1_000_000_000_00)
	endpoint   = "POST /api/trading/orders"
	seed       = 7
)

// scenarioText is the scenario that the run claims to be of: every key is raced by ten duplicates.
const scenarioText = `name: checker-bench
summary: A long correct history, generated to measure the checker.
catches: Nothing; it measures.
suites: [full]
subject: {replicas: 2, stale_after: 6s}
workload:
  fixture: {users: 100, positions: 0, cash: "1000000000.00"}
  phases:
    - {name: crowds, shape: race, loop: closed, clients: 8, keys: %d, duplicates: 10, mix: {order: 1}, deadline: 5s, bound: 24h}
invariants: [at-most-once, acked-durable, money-conserved, order-audit-match, nothing-unclaimed, replay-fidelity, replay-audited, legal-transitions, recovers, retention, metrics-agree]
`

// write makes a run directory. The same number of operations makes the same files, byte for byte, except for the program's version in run.json.
func write(dir string, operations int) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	text := fmt.Sprintf(scenarioText, operations/duplicates)
	if err := os.WriteFile(filepath.Join(dir, run.FileScenario), []byte(text), 0o666); err != nil {
		return err
	}
	scenario, err := scenarios.Load(filepath.Join(dir, run.FileScenario))
	if err != nil {
		return err
	}
	orders, err := target.Embedded("orders", orderserver.TargetFile)
	if err != nil {
		return err
	}
	if orders, err = orders.With(scenario.Subject, ""); err != nil {
		return err
	}
	if err := atomicfile.WriteJSON(filepath.Join(dir, run.FileContract), orders.StatedContract(), "  "); err != nil {
		return err
	}
	set := evidence.Set{Charges: []evidence.Charge{}, Secrets: []history.Row{}, Scanned: 1}
	var accounts []target.Account
	for user := int64(1); user <= users; user++ {
		accounts = append(accounts, target.Account{ID: user})
		set.Opening = append(set.Opening, evidence.Account{User: user, CashCents: cash, Positions: map[string]int64{}})
		set.Closing = append(set.Closing, evidence.Account{User: user, CashCents: cash, Positions: map[string]int64{}})
	}
	p, err := workload.Build(workload.Input{Spec: scenario.Workload, Seed: seed, Contract: orders.StatedContract(), Accounts: accounts, Target: orders})
	if err != nil {
		return err
	}
	if err := history.WriteOperations(filepath.Join(dir, run.FilePlan), p.Operations()); err != nil {
		return err
	}
	var times stats.Set
	took, counters, err := writeHistory(dir, p, &set, &times)
	if err != nil {
		return err
	}
	set.Counters = counters
	if err := evidence.Save(filepath.Join(dir, run.FileEvidence), set); err != nil {
		return err
	}
	if err := stats.WriteLog(filepath.Join(dir, run.FileLatency), &times); err != nil {
		return err
	}
	return verdict.Save(dir, verdict.Run{
		Tool: run.Version(), Scenario: scenario.Name, Summary: scenario.Summary, Seed: seed, PlanDigest: p.Digest(),
		Reproduce: "cmd/bench/checker.sh", Started: base, Took: took, Subject: "none: the history is made up", Latency: times.Summaries(),
	})
}

// writeHistory writes the history, key by key. It returns the length of the run and the values of the server's counters.
func writeHistory(dir string, p *workload.Plan, set *evidence.Set, times *stats.Set) (time.Duration, map[string]float64, error) {
	writer, err := history.Create(filepath.Join(dir, run.FileHistory))
	if err != nil {
		return 0, nil, err
	}
	counters := map[string]float64{}
	recorder := times.Recorder()
	count := func(name string) { counters[evidence.CounterName("idempotency_"+name+"_total", endpoint)]++ }
	w := &generator{rnd: rand.New(rand.NewPCG(seed, seed)), writer: writer.Recorder(), set: set, zero: int64(time.Second)}
	w.count = func(a *history.Attempt) {
		for _, kind := range []stats.Kind{stats.Response, stats.Service} {
			recorder.Record(stats.Series{Group: stats.All, Kind: kind}, time.Duration(a.DoneNS-a.SentNS))
		}
		switch {
		case a.Marked:
			count("hit")
			count("replay")
		case a.RetryAfter != "":
			count("hit")
			count("in_flight")
		case a.Status == 409:
			count("hit")
		default:
			count("miss")
		}
	}
	var ops []history.Operation
	for o := range p.Operations() {
		if ops = append(ops, o); len(ops) == duplicates {
			w.addKey(ops)
			ops = ops[:0]
		}
	}
	recorder.Flush()
	return time.Duration(w.zero), counters, writer.Close()
}
