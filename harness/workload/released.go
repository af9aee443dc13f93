// Package workload only forwards, to harness/internal/engine/workload, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/engine/workload].
package workload

import (
	internal "github.com/idemstorm/idemstorm/harness/internal/engine/workload"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Shape is one kind of traffic.
type Shape = internal.Shape

// Shapes are all shapes that a phase may name.
var Shapes = *internal.Shapes

// PlanHash computes the SHA-256 of encoded operations, one per line, in the order of their ids.
type PlanHash = internal.PlanHash

// NewPlanHash starts without operations.
func NewPlanHash() *PlanHash {
	return internal.NewPlanHash()
}

// Situations that the IETF draft of the header field speaks of, and no row of a profile.
const (
	Quoted      = internal.Quoted      // a key in quotation marks, as the draft has it
	Unquoted    = internal.Unquoted    // the same request twice, under a key without quotation marks
	Uncorrected = internal.Uncorrected // a refused request again, without a correction
	OtherAlone  = internal.OtherAlone  // the other body under a key of its own
	SameBody    = internal.SameBody    // a used body under a fresh key
)

// Manners are how clients misbehave while they send. The numbers are shares, 0 to 1, of the phase's operations that have a key and do not give up
// (see GiveUp); an operation has one of the manners at most. Its first attempt shows them, the later ones are sent in order.
type Manners = internal.Manners

// SlowBody is a share of operations, and how long their bodies take.
type SlowBody = internal.SlowBody

// Input is everything that decides a plan.
type Input = internal.Input

// KeysWithUser are the keys of a plan with their users, each once. Their setup requests must be sent before the plan is built, because it holds the values
// that these save.
func KeysWithUser(in Input) (all []target.Sender, err error) {
	return internal.KeysWithUser(in)
}

// Plan is a workload with every operation fixed. It makes its operations again whenever they are read, so that a long plan takes little memory. A
// Plan is safe for concurrent use.
type Plan = internal.Plan

// Build plans a workload. It fails when the spec is not valid, or when the contract or the fixture lacks what it needs.
func Build(in Input) (*Plan, error) {
	return internal.Build(in)
}

// BuildAgain is Build for a run that repeats another one. If digest is the beginning of the digest that a release got from
// this input, it returns that plan. Otherwise it returns today's.
func BuildAgain(in Input, digest string) (*Plan, error) {
	return internal.BuildAgain(in, digest)
}

// Share is a part of a plan, which one load generator sends. It has everything that it needs in memory, and travels as JSON.
type Share = internal.Share

// Traffic is what a load generator sends: a whole plan, or a share of it.
type Traffic = internal.Traffic

// Duration is a time.Duration that a scenario file writes as "250ms" or "2s".
type Duration = internal.Duration

// Spec is the workload part of a scenario file.
type Spec = internal.Spec

// Fixture is what the subject is asked to hold before the run.
type Fixture = internal.Fixture

// Loop says when operations of a phase are sent.
type Loop = internal.Loop

// The loops. In a closed loop a client sends its next operation after the last one has ended. In an open loop operations are sent when they are due.
const (
	Closed = internal.Closed
	Open   = internal.Open
)

// Arrivals says how the due times of an open loop are spaced.
type Arrivals = internal.Arrivals

// The arrivals. Poisson arrivals are random and independent, like those of many clients. Their number is the same as that of constant ones.
const (
	Constant = internal.Constant
	Poisson  = internal.Poisson
)

// Phase is one stretch of the workload: one shape of traffic, with its numbers. Which numbers a shape uses, its file says.
type Phase = internal.Phase

// Backoff names how waits between attempts grow.
type Backoff = internal.Backoff

// The back-offs.
const (
	Fixed       = internal.Fixed
	Exponential = internal.Exponential // full jitter: a wait between 0 and base × 2^(n−1), capped
)

// Stall is what happens to the server process of held requests.
type Stall = internal.Stall

// Retry is a client's retry policy. It retries lost and unsent attempts, 5xx, 429 and an in-flight 409.
type Retry = internal.Retry

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Shapes = &Shapes
}
