package endtoend

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// struckRun is a run with all its faults active at the same time, for longer than the test lasts.
type struckRun struct {
	name    string
	subject string // beside the replicas
	faults  []string
	leaves  bool // something stands still or exists only while the fault lasts, which nobody heals after a kill -9
}

// struckRuns cover every kind of fault. Faults that would hide each other are in different runs.
var struckRuns = []struckRun{
	{name: "paths and servers", leaves: true, faults: []string{
		"kind: path-refuse, on: store, replica: 1", "kind: path-hang, on: database, replica: 1",
		"kind: path-slow, on: store, replica: 2, delay: 5ms", "kind: commit-ack-lost, on: database, replica: 2",
		"kind: replica-kill, on: replica, replica: 1", "kind: replica-pause, on: replica, replica: 2", "kind: provider-slow, delay: 1s",
	}},
	{name: "paths and pooler", leaves: true, subject: ", pgbouncer: true", faults: []string{
		"kind: path-reset, on: store, replica: 1", "kind: path-half-open, on: database, replica: 1",
		"kind: path-trickle, on: store, replica: 2, bandwidth: 2000", "kind: statement-delay, on: database, replica: 2, statement: INSERT, delay: 1s",
		"kind: replica-clock, replica: 1, by: 1h", "kind: provider-fail", "kind: command, run: cleanup, every: 500ms", "kind: pgbouncer-kill",
	}},
	{name: "paths and redis", leaves: true, subject: ", redis: true", faults: []string{
		"kind: path-flapping, on: store, replica: 1, bad: 200ms, good: 200ms", `kind: error-share, on: database, replica: 2, code: "40001", statement: INSERT`,
		"kind: replica-restart, on: replica, replica: 1", "kind: provider-fail-after-acting", "kind: records-age, by: 1m, state: in_flight, every: 1s", "kind: redis-restart",
	}},
	{name: "switches and records", subject: ", redis: true", faults: []string{
		"kind: redis-errors, code: READONLY", "kind: keys-refuse, statement: idempotency_keys", "kind: flag, flag: new_orders_disabled, value: true", "kind: provider-down", "kind: records-expire, state: final, every: 1s",
	}},
	{name: "postgres killed", faults: []string{"kind: postgres-kill"}},
	{name: "postgres paused", leaves: true, faults: []string{"kind: postgres-pause"}},
	{name: "postgres down for a restart", faults: []string{"kind: postgres-restart"}},
	{name: "postgres stopped at once", faults: []string{"kind: postgres-stop-immediate"}},
	{name: "postgres killed with unwritten commits", faults: []string{"kind: postgres-crash-unsynced, lag: 100ms"}},
	{name: "a standby about to take over", leaves: true, subject: ", standby: asynchronous", faults: []string{"kind: failover, lag: 100ms"}},
	{name: "no connections left", subject: ", redis: true", faults: []string{"kind: postgres-connections-exhausted", "kind: redis-failover, lag: 100ms"}},
	{name: "no writes", subject: ", redis: true", faults: []string{"kind: postgres-read-only", "kind: provider-slow-after-acting, delay: 1s", "kind: redis-evict"}},
	{name: "a locked table", subject: ", redis: true", faults: []string{"kind: postgres-table-lock", "kind: provider-garbled", "kind: redis-expire, by: 1m"}},
	{name: "a full disk, paused servers and a pooler", leaves: true, subject: ", pgbouncer: true", faults: []string{
		"kind: postgres-disk-full", "kind: replica-pause, on: replica",
	}},
}

func TestEveryKindOfFaultIsOfAStruckRun(t *testing.T) {
	for _, k := range fault.Kinds {
		in := func(r struckRun) bool {
			return slices.ContainsFunc(r.faults, func(f string) bool { kind, _, _ := strings.Cut(f+",", ","); return kind == "kind: "+k.Name })
		}
		// The bundled server has no workers. Every fault of the provider changes how it answers, so that one of them stands for all.
		elsewhere := slices.Contains(k.On, fault.Workers) || slices.Equal(k.On, []fault.Target{fault.PaymentProvider})
		elsewhere = elsewhere || fault.Spec{Kind: k.Name}.Sweeps() // it needs a phase of its own; package fault interrupts one
		if !elsewhere && !slices.ContainsFunc(struckRuns, in) {
			t.Errorf("how a run ends in %s is not tried", k.Name)
		}
	}
}
