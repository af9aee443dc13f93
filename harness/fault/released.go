// Package fault only forwards, to harness/internal/testbed/fault, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/testbed/fault].
package fault

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
)

// LossMargin is how much longer than its lag a fault may take between its two notes: it also waits for the standby and stops a process. If it took
// longer, the run proves nothing about losses, and the verdict says so.
const LossMargin = internal.LossMargin

// CountEffects counts the durable effects of all servers until stop is called. Their paths must follow the protocol.
func CountEffects(ctx context.Context, w System) (count func() int, stop func() error, err error) {
	return internal.CountEffects(ctx, w)
}

// Kind is one kind of fault.
type Kind = internal.Kind

// Kinds lists every kind of fault.
var Kinds = *internal.Kinds

// Injector is one fault of a run, ready to be injected, and healed by the same value. Both are called once, Heal also when
// Inject has failed.
type Injector = internal.Injector

// System is what can be struck. What a run does not have is left zero, and a fault that needs it is refused.
type System = internal.System

// Provider is the payment provider as faults change it.
type Provider = internal.Provider

// Path is the way of one replica to one of its stores.
type Path = internal.Path

// CallPath is the way of one replica to a service that it calls.
type CallPath = internal.CallPath

// Fault is one entry of the timeline, bound to a run.
type Fault = internal.Fault

// New prepares a fault for one run. The spec must be valid, and the id tells the fault from the others of the run.
func New(id int, s Spec, w System) (*Fault, error) {
	return internal.New(id, s, w)
}

// NeedsSmallDisk says whether a fault fills the disk, so that the run's tables must be on a small one.
func NeedsSmallDisk(specs []Spec) bool {
	return internal.NeedsSmallDisk(specs)
}

// Spec is one entry of a scenario's timeline.
type Spec = internal.Spec

// Target is what a fault strikes.
type Target = internal.Target

// The targets: a replica's path to the key store, its handlers' path to the database, or both.
const (
	Store    = internal.Store
	Database = internal.Database
	Both     = internal.Both
)

// The other targets.
const (
	Replica         = internal.Replica         // the servers' processes
	Workers         = internal.Workers         // the companions of a target
	Clocks          = internal.Clocks          // the servers' own clocks
	Flags           = internal.Flags           // flags of all servers
	Jobs            = internal.Jobs            // commands during the traffic
	Records         = internal.Records         // the rows of the key store
	PaymentProvider = internal.PaymentProvider // the payment provider
	Redis           = internal.Redis           // the store of variants that claim there
	Postgres        = internal.Postgres        // the database server itself
	Table           = internal.Table           // a table, by its name
	Pooler          = internal.Pooler
)

// NeedsWire says whether a fault reads statements, so that the paths must follow the protocol.
func NeedsWire(specs []Spec) bool {
	return internal.NeedsWire(specs)
}

// NeedsPostgres says whether a fault strikes PostgreSQL itself, which must then serve one run alone.
func NeedsPostgres(specs []Spec) bool {
	return internal.NeedsPostgres(specs)
}

// LoseData is for the harness itself. It lists the parts that the faults make lose what the service has written.
func LoseData(specs []Spec) (parts []Target) {
	return internal.LoseData(specs)
}

// ValidateAll refuses faults that cannot strike, and faults that overlap and would undo or block each other.
func ValidateAll(specs []Spec) error {
	return internal.ValidateAll(specs)
}

// Recorder records when faults begin and heal. Several goroutines use it at once.
type Recorder = internal.Recorder

// Timeline is the faults of one run, in the order of the scenario.
type Timeline = internal.Timeline

// NewTimeline prepares the faults of a scenario for one run. The specs must be valid (see ValidateAll).
func NewTimeline(specs []Spec, w System) (*Timeline, error) {
	return internal.NewTimeline(specs, w)
}

// Worker is a companion of the service, with its way to the database.
type Worker = internal.Worker

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Kinds = &Kinds
}
