package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

const (
	collectWithin = 2 * time.Minute  // bound on reading the evidence, which is done for an interrupted run too
	connectWithin = 10 * time.Second // bound on the wait for connection pools that are filled at the start
	returnWithin  = 10 * time.Second // bound on the wait until the servers hold no more than before
)

// readBefore reads what the verdict needs from the time before the first request. What the servers hold matters only where faults strike.
func (r *run) readBefore(ctx context.Context) error {
	r.facts.Network = unnamed.Network(r.Target)
	facts, err := Environment(ctx, r.bed.PostgresDSN(), r.bed.Database.Cluster != nil)
	if err != nil {
		return err
	}
	for _, n := range r.bed.Attached().All() {
		if s, ok := n.Store.(store.Versioner); ok && !r.Target.Running() {
			version, err := s.Version(ctx)
			if err != nil {
				return err
			}
			facts = append(facts, verdict.Fact{Name: n.Driver.Name, Value: version})
		}
	}
	if r.Target.PathArgument() != "" {
		facts = append(facts, verdict.Fact{Name: "target file", Value: r.Target.File()}, verdict.Fact{Name: "target file sha256", Value: r.Target.Digest()})
	}
	if r.bed.Bouncer != nil {
		facts = append(facts, verdict.Fact{Name: "pgbouncer", Value: r.bed.Bouncer.Describe()})
	}
	facts = append(
		facts,
		verdict.Fact{Name: "contract profile", Value: cmp.Or(r.Target.Contract.Profile, "none; contract.profile names one")},
		verdict.Fact{Name: "effects", Value: cmp.Or(r.Target.EffectsWithin, "at the "+r.Target.Words().Answer)},
		verdict.Fact{Name: "evidence", Value: cmp.Or(strings.Join(r.client.Sources(), ", "), "the effects of all keys together")},
	)
	r.facts.Facts = append(facts, r.Facts...)

	if r.bed.Target.Evidence.Accounts != "" {
		if r.live.Opening, err = evidence.ReadAccounts(ctx, r.bed.EvidenceDSN(), r.Target.Evidence.Queries()); err != nil {
			return err
		}
	}
	if r.Target.Evidence.Metrics != "" && len(r.Scenario.Faults) > 0 {
		if r.live.Before, err = r.sampleResources(ctx, connectWithin, (*evidence.Resources).HasAllSessions); err != nil {
			return err
		}
	}
	// A run that is killed leaves this behind, without a verdict, for `idemstorm check`.
	return verdict.Save(r.Dir, r.facts)
}

// readAfter reads what only running servers can tell, once the traffic has ended.
func (r *run) readAfter(ctx context.Context) (err error) {
	if before := r.live.Before; before != nil {
		// A server that does not answer is judged by other checks.
		r.live.After, _ = r.sampleResources(ctx, returnWithin, func(now *evidence.Resources) bool { return len(invariant.OverLimit(before, now)) == 0 })
	}
	// The counters of a process are lost when it ends.
	restarted := slices.ContainsFunc(r.bed.Replicas, func(replica *target.Replica) bool { return replica.Restarted() || !replica.Running() })
	if r.Target.Evidence.Metrics == "" || restarted {
		return nil
	}
	ctx, cancel := linger.Reading(ctx, collectWithin)
	defer cancel()
	if r.live.Counters, err = evidence.Counters(ctx, r.metricsURLs()); err != nil {
		return overdueOr(ctx, fmt.Errorf("read the servers' counters: %w", err))
	}
	return nil
}

// sampleResources asks the servers what they hold until enough returns true or the time is over. It returns the last sample; an error if there was
// none.
func (r *run) sampleResources(ctx context.Context, within time.Duration, enough func(*evidence.Resources) bool) (last *evidence.Resources, err error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	tick := time.NewTicker(service.SampleEvery)
	defer tick.Stop()
	for {
		held, failed := evidence.ReadResources(ctx, r.metricsURLs(), "") // without the sessions
		if failed == nil {
			if database := r.bed.Inspector(); database != nil {
				held.Sessions = database.Sessions(ctx)
			}
			last = &held
		}
		switch {
		case failed == nil && enough(last), ctx.Err() != nil && last != nil:
			return last, nil
		case ctx.Err() != nil:
			return nil, failed
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// saveEvidence reads the evidence and saves it. Only the HTTP source needs running servers; the rest is read when
// they write no more.
func (r *run) saveEvidence(running context.Context) (err error) {
	ctx, cancel := linger.Reading(running, collectWithin)
	defer cancel()
	defer func() { err = overdueOr(ctx, err) }()
	queries := r.Target.Evidence.Queries()
	var named []string // sources whose rows name only a key or a token
	for _, name := range r.client.Sources() {
		if queries.Orders == "" || name != target.SourceSQL && name != target.SourceProvider {
			named = append(named, name)
		}
	}
	var owners service.Owners
	if len(named) > 0 {
		owners = r.rowOwners()
	}
	found := map[string][]evidence.Execution{}
	read := func(name string) error {
		if found[name], err = r.client.ReadSource(ctx, name, owners); err != nil {
			return fmt.Errorf("%w: %s: evidence.%s: %w", testbed.ErrUnreachable, r.Target.File(), name, err)
		}
		return nil
	}

	if r.Target.Evidence.HTTP.Path != "" {
		if err := read(target.SourceHTTP); err != nil {
			return err
		}
	}
	if err := r.endWrites(ctx); err != nil {
		return err
	}
	calls, err := r.readCalls(ctx)
	if err != nil {
		return err
	}
	set := evidence.Set{Schema: evidence.Schema}
	var replays *evidence.Replays
	if queries != (evidence.Queries{}) {
		if set, replays, err = evidence.ReadPacked(ctx, r.bed.EvidenceDSN(), queries, r.client.Asked); err != nil {
			return fmt.Errorf("%w: %s: %w", testbed.ErrUnreachable, r.Target.File(), err)
		}
	}
	if set.Always, err = evidence.ReadAlways(ctx, r.bed.EvidenceDSN(), r.Target.AlwaysQueries()); err != nil {
		return service.SourceError(r.Target, "", err)
	}
	for i := range set.Always {
		set.Always[i].Before = r.live.Always[i].Count
	}
	if set.Deadlocks, err = r.newDeadlocks(ctx); err != nil {
		return err
	}
	set.Calls, set.Opening, set.Counters, set.Before, set.After = calls, r.live.Opening, r.live.Counters, r.live.Before, r.live.After
	set.Assumed = r.assumed()
	set.LeftOpen, set.LockedOut = r.live.LeftOpen, r.live.LockedOut
	set.Repeated, set.Refused, set.Keyless = r.live.Repeated, r.live.Refused, r.live.Keyless
	for _, name := range named {
		if name != target.SourceHTTP {
			if err := read(name); err != nil {
				return err
			}
		}
	}
	if queries.Orders != "" && r.bed.Provider != nil {
		if set.Charges, err = evidence.FromProvider(ctx, r.bed.Provider.URL()); err != nil {
			return err
		}
	}

	if err := r.addExecutions(&set, found, owners); err != nil {
		return err
	}
	if r.Target.Evidence.By != target.ByOperation {
		if err := r.addNamedRows(ctx, &set, owners); err != nil {
			return fmt.Errorf("%w: %s: %w", service.ErrTargetFile, r.Target.File(), err)
		}
	}
	if err := r.findSecrets(&set); err != nil {
		return err
	}
	r.dropControls(&set)
	if r.observer != nil { // without the traffic so far: if the run is killed now, its effects count as not compared
		if err := saveEffects(r.Dir, r.observer.Facts()); err != nil {
			return err
		}
	}
	if err := evidence.SavePacked(filepath.Join(r.Dir, FileEvidence), set, replays); err != nil {
		return err
	}
	if r.observer.Active() { // last, because a serial control may write into the same files again
		if err := errors.Join(r.recordTraffic(running, set), saveEffects(r.Dir, r.observer.Facts())); err != nil {
			return err
		}
	}
	r.facts.Digests, err = digestFiles(r.Dir)
	return err
}

// overdueOr replaces the error of a read that an interruption has cut off. The answers can still be judged.
func overdueOr(reading context.Context, err error) error {
	if err != nil && errors.Is(context.Cause(reading), linger.ErrOverdue) {
		return linger.ErrOverdue
	}
	return err
}

// findSecrets looks for credentials in logs and stored answers.
func (r *run) findSecrets(set *evidence.Set) (err error) {
	if r.Target.Evidence.Records == "" {
		return nil
	}
	var places []evidence.Place
	for _, path := range service.LogFiles(r.bed) {
		f, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("open the log of a server: %w", err)
		}
		defer f.Close()
		places = append(places, evidence.Place{Name: filepath.Base(path), Text: f})
	}
	set.Secrets, set.Scanned, err = evidence.ScanSecrets(append(places, evidence.RecordBodies(set.Records)...), r.bed.Secrets())
	return err
}

// checkAlways runs the queries that must never return a row before the first request. In a database of our own, a row means that the query is wrong.
// The database of a running service may hold rows of earlier days: then the query is not judged.
func (r *run) checkAlways(ctx context.Context) (err error) {
	r.live.Always, err = service.ReadAlwaysAtStart(ctx, r.bed.EvidenceDSN(), r.Target)
	return err
}
