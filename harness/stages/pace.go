package stages

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// pace says how many testbeds a test uses. That changes when its stages run, and never what they send. Its methods are
// safe for concurrent use.
type pace struct {
	pool  *pool.Pool
	asked int // by the user; 0 for no number

	mu        sync.Mutex
	most      int           // testbeds, unless the user has asked for a number
	exclusive bool          // two testbeds would meet in something outside of them
	start     time.Duration // of a testbed; 0 until a check has shown it
	left      time.Duration // an estimate of the work of the open stages
}

const (
	// worthStarts is how many times as long as its start a further testbed must save. It also needs warm-ups and memory.
	worthStarts = 3
	// testbedsPerCore bounds them, since a test waits for about half of its time. See endChecks.
	testbedsPerCore = 2
	// stagesOfRoute stands for the stages of a route that has no plan yet.
	stagesOfRoute = 8
	// leastCheck is how long each check waits for late work, however quick the other stages are.
	leastCheck = wait.Tick + service.Promptly
)

func newPace(p *pool.Pool, o Options) *pace {
	return &pace{pool: p, asked: o.Parallel, most: testbedsPerCore * runtime.NumCPU(), exclusive: isExclusive(o.Target)}
}

// width is how many stages or routes may run at a time. With work of 120 s, a fourth testbed saves 120/3 - 120/4 = 10 s.
func (p *pace) width() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.exclusive || p.asked == 1 {
		return 1
	}
	n := max(p.asked, 1)
	for p.asked == 0 && p.start > 0 && n < p.most && p.left/time.Duration(n*(n+1)) >= worthStarts*p.start {
		n++
	}
	p.pool.Limit(n + 1) // some stages need a testbed of their own
	return n
}

// endChecks follows the first tier of several routes, whose checks mostly wait. The other tiers keep the processors busy
// with fewer testbeds, and each testbed grows as its servers work.
func (p *pace) endChecks(ctx context.Context) error {
	p.mu.Lock()
	p.most = runtime.NumCPU() + 1
	most := max(p.most, p.asked)
	p.mu.Unlock()
	return p.pool.Shrink(ctx, most)
}

// spare is how many more routes may begin while others only wait.
func (p *pace) spare() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.exclusive || p.asked > 0 {
		return 0
	}
	return testbedsPerCore * runtime.NumCPU()
}

// noteStage takes what a stage has shown. start is 0 if it has not measured one.
func (p *pace) noteStage(start time.Duration, usesOutside bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.exclusive = p.exclusive || usesOutside
	if start > 0 && (p.start == 0 || start < p.start) { // the first one may have compiled the service
		p.start = start
	}
}

// noteResult expects each open stage to take as long as those so far.
func (p *pace) noteResult(r combined.Result) {
	var took time.Duration
	ended, open, checks := 0, 0, 0
	for _, s := range r.Stages {
		switch {
		case s.NotRun == "" && s.Cost.Starts == 0:
			took += s.Took
			ended++
		case s.NotRun == interrupted && s.Name == "check":
			open += stagesOfRoute
			checks++
		case s.NotRun == interrupted:
			open++
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left = took * time.Duration(open) / time.Duration(max(ended, 1))
	p.left += time.Duration(checks) * leastCheck
}

// isExclusive reports whether two testbeds would meet in whatever the target file names outside of their own processes
// and stores. A sealed reset reaches nothing there.
func isExclusive(t target.Target) bool {
	n := unnamed.Network(t)
	resetsOutside := len(t.Reset.Command) > 0 && !(n.Sealed && n.View && len(t.Allow) == 0)
	outside := t.Running() || t.HasRunningStore() || t.Start.OneProcess || t.Start.Replicas == 1 || t.Schema.EachTime ||
		resetsOutside || len(t.Evidence.Command) > 0 || t.Evidence.File.Path != "" && t.Evidence.File.Path != "stdout"
	for _, call := range t.Calls {
		outside = outside || call.URL != ""
	}
	return outside
}
