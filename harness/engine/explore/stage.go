package explore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// Shared as the owner of a Gate says that several actors use its connections.
const Shared = -1

// StageOptions configure a stage.
type StageOptions struct {
	// Quiet is how long an actor may do nothing that the stage can see before the others go on without it; default 2 s.
	// FindLateSteps raises it for a request that pauses by itself.
	Quiet time.Duration
	// Params shows bound parameters in schedules. They may hold secrets.
	Params bool
	// Expires is how long a key of Redis lives at most that may expire between two steps. Others are stored answers, which outlive every request.
	Expires time.Duration
	// Consumer says that the actors deliver messages, for the words of notes.
	Consumer bool
	// Stores are those of the actors. The caller closes them.
	Stores *store.Set
}

func (s *Stage) words() contract.Words { return contract.WordsOf(s.opts.Consumer) }

const (
	defaultQuiet = 2 * time.Second
	// stuckAfter bounds the wait while nothing can be released: in a deadlock that the database has to resolve, or when a server hangs.
	stuckAfter = 30 * time.Second
	// late is when the database is asked whether a statement is blocked. Most are answered earlier.
	late = 300 * time.Microsecond
	// longestPoll is the longest time between two looks at actors that do nothing.
	longestPoll = 10 * time.Millisecond
)

// Stage holds the statements of a system under exploration. Each proxy has one of its gates, which lets every statement pass while no schedule is
// being played. Only one schedule is played at a time.
type Stage struct {
	opts    StageOptions
	stores  *store.Set
	tallies []string // see KeepTallies
	loops   shape    // see SampleLoops
	locking sync.Map // has each *Job that WritesExpiringKey

	addresses addressUses

	lines *SourceLines // nil if findings get no source lines

	interpreter  atomic.Pointer[step.Interpreter] // nil while the actors use no store that needs one
	interpreting sync.Once

	timerWaits atomic.Bool // a consumer acknowledges on a timer, but only after its work; see outwaitTimer

	timeouts atomic.Bool // the service limits how long a statement waits for a lock
	memory   atomic.Bool // see SharesMemory
	gates    int
	sharing  atomic.Bool // there is a gate that several actors use
	current  atomic.Pointer[scheduleRun]
	latest   atomic.Pointer[scheduleRun] // stays after its end
	holding  atomic.Bool                 // the current schedule holds steps
	acting   atomic.Pointer[Process]     // see ActingProcess
	jobs     jobs
	inner    innerWaits
	shape    shape
	number   int
	slow     atomic.Bool   // late steps are looked for
	last     atomic.Int64  // when the last step ended meanwhile, in Unix nanoseconds
	after    time.Duration // how long servers send statements after their answers; 0 if they send none

	lastCall  atomic.Int64 // like last, for calls to other services
	callsLate bool         // such a call may end after the answer

	mu       sync.Mutex                    // guards the following
	seen     schedule.Footprint            // what all requests together touch, as far as it is known
	touches  map[string]schedule.Footprint // the same by the form of a statement, with the end of its transaction
	played   [][]string                    // see notePlayed
	strays   []string                      // forms; see isStray
	limiting []string                      // forms of statements that set timeouts
	opaque   []string                      // statements that may touch anything
	upserts  []string                      // see Upserts
	noPolls  []string                      // commands that requests repeat without waiting for others
	learned  bool                          // seen has grown since the last moment
	reread   bool                          // see readTables
}

// NewStage connects to the stores, whose tables must be there already. The caller must Close it.
func NewStage(ctx context.Context, o StageOptions) (*Stage, error) {
	if o.Quiet == 0 {
		o.Quiet = defaultQuiet
	}
	s := &Stage{opts: o, stores: o.Stores, touches: map[string]schedule.Footprint{}}
	s.jobs.init()
	if err := prepare(ctx, s.stores); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	for _, db := range store.Having[step.Interpreted](s.stores) {
		s.interpreterOf(ctx, db, true)
	}
	return s, nil
}

func prepare(ctx context.Context, stores *store.Set) error {
	for _, p := range store.Having[store.Preparer](stores) {
		if err := p.Prepare(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Close ends the stage's connections to the stores.
func (s *Stage) Close(ctx context.Context) error {
	if s.opts.Stores != nil {
		s.DropConnection(ctx)
		return nil
	}
	return s.stores.Close(ctx)
}

const (
	slowBy     = 10 * time.Millisecond  // delay of each step while late ones are looked for
	actsWithin = 100 * time.Millisecond // time after an answer in which a step still belongs to its request
)

// FindLateSteps finds out whether the server answers before its statements have ended, such as a COMMIT that it does not wait for. Schedules then go on
// after the answers. send sends one request and returns when it is answered. Meanwhile each step is delayed, so that an answer cannot come after a step
// by chance.
func (s *Stage) FindLateSteps(ctx context.Context, send func()) error {
	s.slow.Store(true)
	defer s.slow.Store(false)
	began := time.Now().UnixNano()
	s.shape.measure(send)
	answered := time.Now()
	hadStep, hadCall := s.last.Load() > began, s.lastCall.Load() > began
	select {
	case <-time.After(actsWithin):
	case <-ctx.Done():
		return ctx.Err()
	}
	if late := time.Unix(0, s.last.Load()).Sub(answered); late > 0 {
		s.after = max(s.after, min(4*late, actsWithin))
	}
	mayStillCall := !hadCall && (!hadStep || s.after > 0) // a slow server may need longer than actsWithin
	s.callsLate = s.callsLate || mayStillCall || time.Unix(0, s.lastCall.Load()).After(answered)
	return nil
}

// MayCallAfterAnswer reports whether FindLateSteps has seen a call after an answer, or a server that works after its
// answer and had made no call before it.
func MayCallAfterAnswer(s *Stage) bool { return s.callsLate }

// gate is one proxy's side of a stage.
type gate struct {
	stage    *Stage
	process  *Process
	number   int
	job      *int // the actor, for a step of a job in a schedule
	snapshot bool // the transaction of the step is above READ COMMITTED, by a step that no schedule has seen
	unheld   bool // a schedule takes note of the step, and lets it pass
}

// connection identifies a connection among those of all gates.
type connection struct {
	gate int
	conn uint64
}

// owner is the actor that sends the steps, or Shared, or Unowned.
func (g *gate) owner() int {
	if g.job != nil {
		return *g.job
	}
	return g.process.ownedBy()
}

// delay makes a step slow while late ones are looked for, and adds its form to the shape of the request.
func (s *Stage) delay(ctx context.Context, form string) {
	if s.slow.Load() {
		if form != "" {
			defer s.shape.enter(form)()
		}
		select {
		case <-time.After(slowBy):
		case <-ctx.Done():
		}
	}
}

// noteEnd notes when a step of a request has ended, while late ones are looked for.
func (g *gate) noteEnd(ofJob bool) {
	if g.stage.slow.Load() && !ofJob && g.owner() != Unowned {
		g.stage.last.Store(time.Now().UnixNano())
	}
}

// System makes a scenario explorable on this stage.
func (s *Stage) System(scenario Scenario) System {
	s.foundNewAccess() // what earlier requests have shown is no news to a search that begins
	return stageSystem{s, scenario}
}

type stageSystem struct {
	stage    *Stage
	scenario Scenario
}

// Begin implements System.
func (s stageSystem) Begin(ctx context.Context) (Run, error) {
	return withTwoTakers(ctx, func() (Run, error) { return s.stage.begin(ctx, s.scenario) })
}

// begin starts the actors. If they share connections, each one starts when the one before is at its first step, so that the step can be attributed.
func (s *Stage) begin(ctx context.Context, scenario Scenario) (*scheduleRun, error) {
	c, err := scenario.Fresh(ctx)
	if err == nil {
		err = s.readTables(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("prepare a schedule: %w", err)
	}
	s.number++
	c.Number, c.Began = s.number, time.Now()
	r := &scheduleRun{
		stage: s, scenario: scenario, c: c, changed: make(chan struct{}, 1),
		steps: map[any]*heldStep{}, unheld: map[any]*actorState{}, sessions: map[connection]*session{},
	}
	for range scenario.Actors {
		r.actors = append(r.actors, &actorState{})
	}
	if !s.current.CompareAndSwap(nil, r) {
		return nil, errors.New("another schedule is still running")
	}
	s.latest.Store(r)
	s.holding.Store(true)
	if err := r.startJobs(ctx); err != nil {
		return nil, errors.Join(err, r.releaseAll(ctx))
	}
	for i, actor := range scenario.Actors {
		if actor.isTime() || actor.Due != nil {
			r.actors[i].play = &Play{Answer: schedule.Answer{Actor: i}}
			continue
		}
		r.start(ctx, i)
		if s.sharing.Load() {
			if err := r.awaitFirstStep(ctx, i); err != nil {
				_, finishErr := r.Finish(ctx)
				return nil, errors.Join(err, finishErr)
			}
		}
	}
	return r, nil
}
