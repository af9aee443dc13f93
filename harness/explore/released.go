// Package explore only forwards, to harness/internal/engine/explore, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/engine/explore].
package explore

import (
	"context"
	"time"

	internal "github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// Fault is one way to fail at a step.
type Fault = internal.Fault

// WireFaults are the faults that end no process: those of the proxy, and a failing write inside the service.
func WireFaults() []Fault {
	return internal.WireFaults()
}

// ErrRepeat is how the Judge of a plan with OneByOne asks for the same crash point once more.
var ErrRepeat = internal.ErrRepeat

// CrashPlan says what is to fail.
type CrashPlan = internal.CrashPlan

// Parked is the key of a crash point whose claim must expire before it can be judged. Other points run meanwhile.
type Parked = internal.Parked

// Time is an actor that lets keys of Redis and memcached expire: each key at most once in a schedule, and at the latest when all requests have their answers. The
// stage acts for it.
func Time() Actor {
	return internal.Time()
}

// Job is work that processes do without a request: a timer, an outbox relay, a queue worker. Each of its cycles begins
// with the same step, its entry. Holding that step pauses the job, so that a schedule decides when it runs.
type Job = internal.Job

// ErrWaitsForJobs says that a request got no answer while the jobs were paused.
var ErrWaitsForJobs = internal.ErrWaitsForJobs

// Probe is a request with which FindJobs makes work.
type Probe = internal.Probe

// Queues is for the harness itself. It is what the stage asks of the brokers.
type Queues = internal.Queues

// Wait says how long RunJobs waits.
type Wait = internal.Wait

// Work is how far the jobs have come with the work of the current key.
type Work = internal.Work

// The states of that work.
const (
	WorkDone       = internal.WorkDone       // or none was expected
	WorkNotBegun   = internal.WorkNotBegun   // no job has found any
	WorkUnfinished = internal.WorkUnfinished // a job has taken it up, and has not saved all that it usually saves
	WorkQueued     = internal.WorkQueued     // a message is still unsettled
)

// ErrNoCycle says that a job did not look for work in time.
var ErrNoCycle = internal.ErrNoCycle

// What a job answers in a schedule.
const (
	Worked = internal.Worked
	Idled  = internal.Idled
)

// Judge judges one schedule by the checks of every run. It reads only the rows that name the schedule's key. Its methods are safe for concurrent use.
type Judge = internal.Judge

// SideEffects is what happened to a schedule's key apart from its actors.
type SideEffects = internal.SideEffects

// Options bound a search and say which orders it may leave out. The zero value leaves none out and stops after ten minutes.
type Options = internal.Options

// Progress counts the schedules so far.
type Progress = internal.Progress

// Rising as Options.Preemptions explores the schedules with few preemptions first, and then as many as there is time for, if possible all.
const Rising = internal.Rising

// OwnSteps tells the steps of requests from those that a server sends in the background, and from those that set up or test a connection.
// The zero value is ready for IncludesStep.
type OwnSteps = internal.OwnSteps

// Unowned as the owner of a Process says that it gets no request while a schedule runs.
const Unowned = internal.Unowned

// Process is one process of the service. Its gates know which steps come from the same place, whatever their store is.
type Process = internal.Process

// MemorySteps is the variable with a URL that a service calls before it uses memory that its requests share. The path says what comes next.
const MemorySteps = internal.MemorySteps

// Observer lists the statements that pass its proxies to PostgreSQL, without holding them.
type Observer = internal.Observer

// Observed is one statement that has passed.
type Observed = internal.Observed

// OpenOwnSteps connects to the stores of the servers, as in StageOptions. The caller must Close it.
func OpenOwnSteps(ctx context.Context, redis, mysql string) (o *OwnSteps, err error) {
	return internal.OpenOwnSteps(ctx, redis, mysql)
}

// Replay plays a schedule again, by its switches or else step by step. It returns ErrDiverged if these steps do not come.
func Replay(ctx context.Context, system System, s *schedule.Schedule) (*schedule.Schedule, error) {
	return internal.Replay(ctx, system, s)
}

// Changed says how the statements of a request differ from those of a saved schedule. It is an ErrDiverged.
type Changed = internal.Changed

// Request is the HTTP request of an actor.
type Request = internal.Request

// Client sends requests to one replica.
type Client = internal.Client

// NewClient makes a client without a timeout of its own: the context bounds each request.
func NewClient(url func() string, replica int, c contract.Contract) *Client {
	return internal.NewClient(url, replica, c)
}

// Lost is the class of an answer that never came.
const Lost = internal.Lost

// Scenario says which actors use the system, on which rows, and how the result is judged.
type Scenario = internal.Scenario

// Case is what one schedule acts on.
type Case = internal.Case

// Actor is one client or command of a scenario. Actors of the same non-empty class are identical: they send the same requests to equal servers.
type Actor = internal.Actor

// Play is what an actor sent and was answered. Times are nanoseconds since the schedule began.
type Play = internal.Play

// Attempt is one HTTP request of an actor.
type Attempt = internal.Attempt

// Search explores a system. An error means that the system could not be played; what the schedules showed is in the result.
func Search(ctx context.Context, system System, o Options) (schedule.Result, error) {
	return internal.Search(ctx, system, o)
}

// StoppedAt is the reason why a result stays open when its time is over.
func StoppedAt(limit time.Duration) string {
	return internal.StoppedAt(limit)
}

// Share is a part of a search, which another machine can play: the schedules that begin in certain ways. It also says how to play them.
type Share = internal.Share

// Part is what a worker found in a share.
type Part = internal.Part

// Known is what requests are known to do. It decides which orders are left out, so all workers must know the same.
type Known = internal.Known

// PlayShare plays a share on a system. classes are those of the actors.
func PlayShare(ctx context.Context, system System, share Share, classes []string) (part Part, err error) {
	return internal.PlayShare(ctx, system, share, classes)
}

// Shared as the owner of a Gate says that several actors use its connections.
const Shared = internal.Shared

// StageOptions configure a stage.
type StageOptions = internal.StageOptions

// Stage holds the statements of a system under exploration. Each proxy has one of its gates, which lets every statement pass while no schedule is
// being played. Only one schedule is played at a time.
type Stage = internal.Stage

// NewStage connects to the stores, whose tables must be there already. The caller must Close it.
func NewStage(ctx context.Context, o StageOptions) (*Stage, error) {
	return internal.NewStage(ctx, o)
}

// System can be explored: it plays one schedule at a time, each from the same initial state.
type System = internal.System

// Run is one schedule being played.
type Run = internal.Run

// Moment is the state in which every actor is held, blocked or done.
type Moment = internal.Moment

// ErrDiverged says that a replayed prefix did not fit: the same choices led the server to other statements.
var ErrDiverged = internal.ErrDiverged

// Trace is one schedule as it was played.
type Trace = internal.Trace

// Workers play the shares of a search.
type Workers = internal.Workers

// SearchWith is Search on several machines.
func SearchWith(ctx context.Context, workers Workers, o Options) (schedule.Result, error) {
	return internal.SearchWith(ctx, workers, o)
}
