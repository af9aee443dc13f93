// Package fault strikes the system under test on a planned timeline, and heals it.
//
// It runs beside the load generator: both follow the scenario, neither waits for the other, and both write facts into one history. One
// kind of fault is one file; Kinds lists them all.
//
// Comments cite the sections of the contract in docs/reference/bundled-server.md.
package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/target"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Kind is one kind of fault.
type Kind struct {
	Name     string
	Story    string           // one sentence for people: what is done to what
	Sees     string           // what a client may see while it lasts and shortly after, for idemstorm help faults
	Holds    string           // what must hold all the same, for idemstorm help faults
	On       []Target         // what it can strike
	Total    bool             // nothing passes the path while it lasts
	Wire     bool             // it reads statements: its paths must follow the protocol from their first byte
	Check    func(Spec) error // refuses numbers that the kind cannot use; nil accepts all
	Injector func(Spec, System) (Injector, error)

	sweeps bool // see Spec.Sweeps
	loses  bool // see LoseData
}

// Kinds lists every kind of fault.
var Kinds = []Kind{
	// The paths to the database.
	refuse, reset, hang, slow, trickle, halfOpen, flapping,
	// Single statements.
	commitAckLost, statementDelay, errorShare, keysRefuse,
	// The servers.
	replicaKill, replicaPause, replicaRestart, replicaClock, flagFlip, workerKill,
	// After each durable effect of a request.
	replicaKillAfterEffects, pathCutAfterEffects, pathDownAfterEffects,
	// What runs beside the traffic, and the passing of time.
	command, recordsAge, recordsExpire,
	// What stands behind the servers.
	providerSlow, providerSlowAfterActing, providerFail, providerFailAfterActing, providerGarbled, providerDown,
	redisRestart, redisFailover, redisEvict, redisExpire, redisErrors, postgresKill, postgresPause, postgresRestart,
	failover, crashUnsynced,
	postgresStopImmediate, postgresConnectionsExhausted, postgresReadOnly, postgresTableLock, postgresDiskFull, pgbouncerKill,
}

// Injector is one fault of a run, ready to be injected, and healed by the same value. Both are called once, Heal also when
// Inject has failed.
type Injector interface {
	Inject(ctx context.Context) error
	Heal(ctx context.Context) error
	// Hits counts what the fault did to others: connections refused, chunks held, processes killed. A fault that struck nothing
	// proves nothing.
	Hits() int64
}

// System is what can be struck. What a run does not have is left zero, and a fault that needs it is refused.
type System struct {
	Paths    []Path
	Calls    []CallPath
	Replicas []*target.Replica
	// Companions are the processes beside the servers, such as workers. What strikes the n-th server strikes the n-th process of each companion too.
	Companions []Worker
	Target     target.Target
	Command    func(ctx context.Context, name string, values map[string]string) error // runs a maintenance command of the target
	Database   string                                                                 // URL that no fault of a path affects
	Provider   Provider                                                               // the payment provider
	Redis      *redis.Server                                                          // where a variant may keep its claims
	Postgres   *postgres.Cluster                                                      // when it is ours and serves this run alone
	Standby    *postgres.Cluster                                                      // of Postgres, where the subject has one
	Front      *pgwire.Proxy                                                          // the proxy that Database leads through; a failover points it at the standby
	Bouncer    *postgres.Bouncer                                                      // where the subject wants one
	Note       func(history.Note)                                                     // records what invariants must know, at this moment
}

// Provider is the payment provider as faults change it.
type Provider interface {
	Behaviour() payment.Behaviour
	SetBehaviour(payment.Behaviour) error
	Down() error
	Up(ctx context.Context) error
	Calls() int64 // so far
}

// Path is the way of one replica to one of its stores.
type Path struct {
	Target  Target       // Store, Database or Redis
	Replica int          // from 1
	Route   *store.Route // the path as its driver has opened it
}

// CallPath is the way of one replica to a service that it calls.
type CallPath struct {
	Replica int // from 1
	Proxy   *httpwire.Proxy
}

// Fault is one entry of the timeline, bound to a run.
type Fault struct {
	ID       int // place in the timeline, from 1
	Spec     Spec
	shared   bool // requests to every server may feel it, because workers are struck that do the work of all
	kind     Kind
	injector Injector
	tie      *tie // nil if it follows the clock alone

	heldBefore time.Duration // the longest delay of an earlier fault
}

// New prepares a fault for one run. The spec must be valid, and the id tells the fault from the others of the run.
func New(id int, s Spec, w System) (*Fault, error) {
	s = s.complete()
	kind, known := kindOf(s.Kind)
	if !known {
		return nil, fmt.Errorf("kind: %q is none of %v", s.Kind, names())
	}
	injector, err := kind.Injector(s, w)
	return &Fault{ID: id, Spec: s, shared: len(w.Companions) > 0 || w.Target.Effects() > 0, kind: kind, injector: injector}, err
}

// on says for people what the fault strikes.
func (f *Fault) on() string {
	on, replica := f.Spec.On, f.Spec.Replica
	switch {
	case on == Redis && replica != 0:
		return fmt.Sprintf("redis of replica %d", replica)
	case on == Replica && replica == 0:
		return "replicas, all"
	case on == Replica:
		return fmt.Sprintf("replica %d", replica)
	case on == Clocks && replica != 0:
		return fmt.Sprintf("clock of replica %d", replica)
	case on == Table:
		return f.Spec.describeLock()
	case !f.Spec.isPath(), replica == 0:
		return string(on)
	}
	return fmt.Sprintf("%s of replica %d", on, replica)
}

// affectedParts lists the parts of the system that the fault may affect. What stands behind all of them, such as PostgreSQL, affects both paths.
func (s Spec) affectedParts() []history.Part {
	switch s.On {
	case Store, Keys:
		return []history.Part{history.PartStore}
	case Database:
		return []history.Part{history.PartDatabase}
	case Table:
		if s.table() == keyTable {
			return []history.Part{history.PartStore}
		}
		return []history.Part{history.PartDatabase}
	case Records, Jobs:
		return []history.Part{history.PartRecords}
	case Redis:
		return []history.Part{history.PartStore, history.PartDatabase, history.PartRecords}
	case Flags, Clocks, PaymentProvider, Workers:
		return []history.Part{history.PartOther}
	}
	return []history.Part{history.PartStore, history.PartDatabase}
}

// event is the fact that the fault entered a phase at a moment.
func (f *Fault) event(phase string, at time.Duration) history.Fault {
	e := history.Fault{
		ID: f.ID, Name: f.Spec.Kind, On: f.on(), Phase: phase, AtNS: int64(at),
		Total: f.kind.Total && f.Spec.Replica == 0 && f.Spec.table() == keyTable && f.Spec.On != Redis,
		Info:  f.kind.Story, Affects: f.Spec.affectedParts(),
	}
	if (f.Spec.isPath() || f.Spec.On == Replica) && !f.shared {
		e.Replica = f.Spec.Replica
	}
	if f.shared && (f.Spec.Kind == replicaKill.Name || f.Spec.Kind == replicaKillAfterEffects.Name || f.Spec.On == Workers) {
		e.Affects = append(e.Affects, history.PartJobs)
	}
	if phase == history.FaultHealed {
		e.Hits = f.injector.Hits()
	}
	return e
}

// run is the life of one fault of a timeline.
func (f *Fault) run(ctx context.Context, zero time.Time, rec Recorder) error {
	if f.tie != nil {
		return f.runTied(ctx, zero, rec)
	}
	if err := wait(ctx, zero, f.Spec.At); err != nil {
		return err
	}
	if err := f.Begin(ctx, zero, rec); err != nil {
		return err
	}
	interrupted := f.last(ctx, zero.Add(f.Spec.end()))
	return errors.Join(interrupted, f.End(ctx, zero, rec))
}

// last waits until the planned end of a fault that has just begun. If its injection has used up the time, it still stays
// in force for half as long as planned: a fault that heals at once meets no request.
func (f *Fault) last(ctx context.Context, end time.Time) error {
	err := wait(ctx, time.Now(), max(time.Until(end), (f.Spec.For-f.Spec.Lag)/2))
	if a, is := f.injector.(awaiting); is {
		const lookEvery = 10 * time.Millisecond
		patience, hasHit := a.mayMiss(f.heldBefore)
		for until := time.Now().Add(patience); err == nil && time.Now().Before(until) && !hasHit(); {
			err = wait(ctx, time.Now(), lookEvery)
		}
	}
	return err
}

// awaiting is an Injector that stays in force past its planned end, until it has hit something or its patience is over.
type awaiting interface {
	mayMiss(heldBefore time.Duration) (patience time.Duration, hasHit func() bool)
}

// Begin injects the fault. The strike is recorded before anything can be felt of it, and the begin when it is fully in force. A fault that could not be
// injected is healed at once.
func (f *Fault) Begin(ctx context.Context, zero time.Time, rec Recorder) error {
	rec.Fault(f.event(history.FaultStriking, time.Since(zero)))
	if err := f.injector.Inject(ctx); err != nil {
		return errors.Join(fmt.Errorf("inject %s on %s: %w", f.Spec.Kind, f.on(), err), f.heal(ctx, zero, rec))
	}
	rec.Fault(f.event(history.FaultBegan, time.Since(zero)))
	return nil
}

// End heals the fault. The healing is recorded before it starts, so that the time since the begin lies wholly inside the fault.
func (f *Fault) End(ctx context.Context, zero time.Time, rec Recorder) error {
	rec.Fault(f.event(history.FaultHealing, time.Since(zero)))
	return f.heal(ctx, zero, rec)
}

// healWithin bounds the healing of one fault, which goes on when the run was interrupted. It is enough for the
// slowest start of a server.
const healWithin = 130 * time.Second

func (f *Fault) heal(ctx context.Context, zero time.Time, rec Recorder) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healWithin)
	defer cancel()
	if err := f.injector.Heal(ctx); err != nil {
		return fmt.Errorf("heal %s on %s: %w", f.Spec.Kind, f.on(), err)
	}
	rec.Fault(f.event(history.FaultHealed, time.Since(zero)))
	return nil
}

// wait sleeps until at, or until ctx ends.
func wait(ctx context.Context, zero time.Time, at time.Duration) error {
	timer := time.NewTimer(time.Until(zero.Add(at)))
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
