package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// General returns the scenarios that need only a short target file, for a target, in the order in which they are run: the cheapest first.
func General(t target.Target) (out []Scenario, err error) {
	names := []string{"answers", "race", "mismatch", "in-flight", "storm", "errors", "outage", "crash", "stalled-worker"}
	if t.Key.In == target.KeyInNone && t.Contract.Profile == "" { // nothing is promised of its answers
		names = names[1:]
	}
	if t.Consumes() { // the others are about answers, clients that give up, or several bodies under one key
		names = []string{"race", "outage", "crash"}
	}
	if t.UsesRedis() {
		names = slices.Insert(names, slices.Index(names, "crash"), "redis-outage", "lock-expires")
	}
	onlyBroker := t.Consumes() && len(t.Stores) == 1     // the crash points cut each of its steps
	if len(t.Stores) > 0 && t.UsesSQL() && !onlyBroker { // otherwise outage strikes them
		names = slices.Insert(names, slices.Index(names, "crash"), "stores-outage")
	}
	if len(t.Companions) > 0 && t.UsesSQL() {
		names = append(names, "worker-dies")
	}
	if t.CallsServices() {
		names = slices.Insert(names, slices.Index(names, "crash"), "provider-times-out")
	}
	if t.MayLoseTables() {
		names = append(names, "postgres-crash")
	}
	for _, name := range names {
		s, err := Find(name)
		if err != nil {
			return nil, err
		}
		if t.Consumes() {
			s.Summary = cmp.Or(consumerSummaries[name], s.Summary)
		}
		out = append(out, s)
	}
	return out, nil
}

// consumerSummaries say what the general scenarios do to a consumer.
var consumerSummaries = map[string]string{
	"race": "Delivers all duplicates of a message at the same instant, to all consumers.",
	"outage": "The connection to the database is refused, hangs and breaks, and a consumer is killed meanwhile, while messages arrive. " +
		"What is not acknowledged is delivered again.",
	"crash":              "Kills a consumer while it works, starts it again, and publishes half of the messages again.",
	"redis-outage":       "Redis is out of reach, hangs, and refuses writes, while messages arrive. Half of them are then published again.",
	"stores-outage":      "The stores beside the SQL database are out of reach and hang, while messages arrive.",
	"lock-expires":       "Locks in Redis expire while their deliveries are still in progress, as they do if a process stops for a moment.",
	"provider-times-out": "Other services that the consumer calls answer too late, lose their answers and are down, while messages arrive.",
	"postgres-crash":     "PostgreSQL is killed, stopped for a while, and restarted, while messages arrive.",
}

// StrikesOnly reports whether the scenario has faults, and all of them strike these parts. Delays do not count: they
// only make more requests meet the other faults.
func (s Scenario) StrikesOnly(parts []fault.Target) bool {
	faults := slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Spec) bool { return f.Kind == "statement-delay" })
	return len(faults) > 0 && !slices.ContainsFunc(faults, func(f fault.Spec) bool { return !slices.Contains(parts, f.Target()) })
}

// soon is when some of the first requests are in progress.
const soon = 40 * time.Millisecond

// For adapts a scenario to a target. Where statements in a SQL database are slowed down, the ways to other stores become slow too, unless another fault strikes
// them. Without a SQL database, an outage strikes the stores of the target file.
func (s Scenario) For(t target.Target) Scenario {
	s.Gates = s.gatesFor(t)
	s = s.WithoutSweeps(func(f fault.Spec) bool { // it sees the writes to SQL databases and to Redis
		return !t.UsesSQL() && (f.Target() == fault.Database || !t.UsesRedis())
	})
	s.Workload.Phases = slices.Clone(s.Workload.Phases)
	for i, ph := range s.Workload.Phases {
		if s.isMixOfOtherServer(ph.Mix, t) {
			s.Workload.Phases[i].Mix = map[string]int{contract.ServiceRoute: 1}
		}
	}
	if s.Fit && t.Consumes() {
		s = s.redelivering()
	}
	if t.Running() {
		s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Spec) bool { return f.Optional })
	}
	if s.Fit && t.Effects() > 0 {
		s.Faults = outageFirst(s.Faults)
	}
	var others []fault.Target
	if t.UsesRedis() {
		others = append(others, fault.Redis)
	}
	if len(t.Stores) > 0 {
		others = append(others, fault.Store)
	}
	if len(others) == 0 && t.UsesSQL() {
		return s
	}
	var faults []fault.Spec
	for _, f := range s.Faults {
		slow, reads := f.Kind == "statement-delay", fault.NeedsWire([]fault.Spec{f})
		switch {
		case t.UsesSQL():
			faults = append(faults, f)
		case f.Target() == fault.Database && len(t.Stores) > 0 && !reads:
			f.On = fault.Store
			faults = append(faults, f)
		case !slow:
			faults = append(faults, f)
		}
		if len(others) == 0 && f.Kind == "replica-kill" { // nothing slows the requests down, so that it must strike soon
			faults[len(faults)-1].At = s.Workload.Phases[0].At.Std() + soon
		}
		for _, other := range others {
			taken := slices.ContainsFunc(s.Faults, func(f fault.Spec) bool { return f.Target() == other })
			if slow && !taken {
				faults = append(faults, fault.Spec{Kind: "path-slow", On: other, At: f.At, For: f.For, Phase: f.Phase, Replica: f.Replica, Delay: f.Delay, Jitter: f.Jitter})
			}
		}
	}
	s.Faults = faults
	return s
}

// bundledEndpoints are the endpoints of the bundled server that built-in scenarios name.
var bundledEndpoints = []string{"account", "checkout", "close", "order", "roll", "waitlist"}

// isMixOfOtherServer reports whether a mix was written for the bundled server, and the target is another service.
// The endpoint "order" of a user is not the bundled one, unless the user's own scenario file names it.
func (s Scenario) isMixOfOtherServer(mix map[string]int, t target.Target) bool {
	names := slices.Collect(maps.Keys(mix))
	isOwn := func(name string) bool { return !slices.Contains(bundledEndpoints, name) }
	has := func(name string) bool { _, found := t.Endpoint(name); return found }
	switch {
	case len(names) == 0 || slices.ContainsFunc(names, isOwn):
		return false
	case s.builtIn:
		return slices.ContainsFunc(bundledEndpoints, func(name string) bool { return !has(name) })
	}
	return !slices.ContainsFunc(names, has) // a copy of a built-in scenario
}

// gatesFor lets each gate follow its endpoint in the mix. A target with one endpoint takes every name in a mix for it, so
// "order fresh" becomes "target fresh".
func (s Scenario) gatesFor(t target.Target) []invariant.Gate {
	gates := slices.Clone(s.Gates)
	for i, g := range gates {
		name, answer, _ := strings.Cut(g.Group, " ")
		inMix := slices.ContainsFunc(s.Workload.Phases, func(ph workload.Phase) bool { return ph.Mix[name] > 0 })
		if e, found := t.Endpoint(name); found && answer != "" && (inMix || name == contract.ServiceRoute) {
			gates[i].Group = e.Name() + " " + answer
		}
	}
	return gates
}

// redelivering lets the first outage last through the redeliveries of its messages. A client may come back after an
// outage, but a broker delivers again at once.
func (s Scenario) redelivering() Scenario {
	phases := slices.Clone(s.Workload.Phases)
	retries := slices.IndexFunc(phases, func(ph workload.Phase) bool { return ph.Retry != "" })
	if retries > 0 && slices.ContainsFunc(s.Faults, func(f fault.Spec) bool { return f.Kind == "path-refuse" }) {
		phases[0].Retry = phases[retries].Retry
	}
	s.Workload.Phases = phases
	return s
}

// outageFirst moves an outage of other services before their other faults. Those wait for the calls of a job, and
// would push the outage past the traffic.
func outageFirst(faults []fault.Spec) []fault.Spec {
	last := len(faults) - 1
	stays := func(f fault.Spec) bool { return f.Target() != fault.PaymentProvider || f.Phase != "" }
	if last < 1 || faults[last].Kind != "provider-down" || slices.ContainsFunc(faults, stays) {
		return faults
	}
	moved := slices.Concat(faults[last:], faults[:last])
	moved[0].At = moved[1].At
	for i := range moved[1:] {
		moved[i+1].At += moved[0].For
	}
	return moved
}

var errNoSQL = errors.New("the service seems to keep everything in Redis, in other stores or in files: the target file names no table of a SQL database (schema, evidence.executions)")

// CheckTarget is nil if a scenario can be run on a target. Otherwise the error names the field that the target file lacks.
func (s Scenario) CheckTarget(t target.Target) error {
	s = s.For(t)
	hasOther := slices.ContainsFunc(t.AllEndpoints(), func(e target.Endpoint) bool { return e.Has(target.Other) })
	for i, ph := range s.Workload.Phases {
		for name := range ph.Mix {
			if _, found := t.Endpoint(name); !found {
				return fmt.Errorf("workload.phases[%d]: mix.%s: the target file has no such endpoint", i, name)
			}
		}
		switch {
		case ph.Shape == "rivals" && !hasOther:
			return errors.New("the target file lacks other_body, the body of a request that asks for something else")
		case s.NeedsHold() && t.Running() && t.Database.Listen == "":
			return errors.New("the target file lacks database.listen; without it, idemstorm cannot hold the SQL statements of a service that runs already")
		case ph.Shape == "stalled" && ph.Stall != "" && !t.HasLockLifetime():
			return errors.New("the target file lacks lock_lifetime, how long the service waits for a worker that has stopped; idemstorm target check FILE --lock-lifetime measures it")
		case ph.Service && len(t.Seed.Command) == 0:
			return errors.New("the target file lacks seed, whose service_token is needed for calls without a user")
		}
	}
	for _, f := range s.Faults {
		if err := checkFaultNeeds(f, t); err != nil {
			return err
		}
	}
	for i, g := range s.Gates {
		if err := g.CheckGroup(t.StatedContract()); err != nil {
			return fmt.Errorf("gates[%d].%w", i, err)
		}
	}
	stale := s.Subject.WithDefaults().StaleAfter
	switch spec := s.Subject; {
	case t.Start.Options["stale_after"] != nil && slices.Contains(s.Invariants, "recovers") && s.Settle.Within <= stale:
		return fmt.Errorf("settle.within: %v is no longer than subject.stale_after, %v: an abandoned key could not recover in time", s.Settle.Within, stale)
	case t.Running() && (spec.Standby != "" || spec.PgBouncer || spec.Redis):
		return errors.New("subject: the service runs already, so that it gets no standby, pgbouncer or redis; write start instead of url")
	case spec.Strategy != "" && t.Start.Options["strategy"] == nil:
		return errors.New("the target file lacks start.options.strategy, which subject.strategy needs")
	}
	return nil
}

// checkFaultNeeds names the field that a fault needs and the target file lacks.
func checkFaultNeeds(f fault.Spec, t target.Target) error {
	needs := map[fault.Target]struct {
		given bool
		field string
	}{
		fault.Store:           {t.Start.StoreEnv != "" || len(t.Stores) > 0, "start.store_env or stores"},
		fault.Both:            {t.Start.StoreEnv != "", "start.store_env"},
		fault.Flags:           {t.CanSetFlags(), "admin.flags"},
		fault.Clocks:          {t.CanSetClock(), "admin.clock"},
		fault.Jobs:            {t.HasCommand(f.Run), "commands." + f.Run},
		fault.Records:         {t.Evidence.Records != "", "evidence.records"},
		fault.Table:           {f.Table != "" || t.Evidence.Records != "", "evidence.records"},
		fault.PaymentProvider: {t.CallsServices() || t.PathArgument() != "" && t.WantsSeal(), "calls"},
		fault.Redis:           {t.Start.RedisEnv != "" || t.UsesRedis(), "redis"},
		fault.Keys:            {!t.Running() || t.Database.Listen != "", "start, or database.listen with disposable: true"},
		fault.Replica:         {!t.Running(), "start"},
		fault.Workers:         {len(t.Companions) > 0, "companions"},
		fault.Postgres:        {!t.Running(), "start"},
		fault.Pooler:          {!t.Running(), "start"},
		fault.Database:        {!t.Running() || t.Database.Listen != "", "start, or database.listen with disposable: true"},
	}
	if slices.Contains([]fault.Target{fault.Database, fault.Postgres, fault.Table, fault.Workers}, f.Target()) && !t.UsesSQL() {
		return errNoSQL
	}
	if need := needs[f.Target()]; !need.given {
		return fmt.Errorf("the target file lacks %s; without it, idemstorm cannot cause the faults", need.field)
	}
	if f.Kind == "redis-expire" && f.By == 0 && t.StaleAfter() == 0 {
		return errors.New("the target file lacks lock_lifetime, which says what keys in Redis are locks")
	}
	return nil
}
