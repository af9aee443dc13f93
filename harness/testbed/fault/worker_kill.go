package fault

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target"
)

// workerKill strikes the gaps between the writes of a job. A kill at any moment would mostly find the worker waiting for jobs.
var workerKill = Kind{
	Name:     "worker-kill",
	Story:    "a companion, such as a queue worker, is killed (SIGKILL) right after a write was committed, once for each kind of write, and started again",
	Sees:     "nothing: workers act after the answers",
	Holds:    "a job that comes again does not repeat what was done before",
	On:       []Target{Workers},
	Wire:     true,
	Injector: killWorkers,
}

// Worker is a companion of the service, with its way to the database.
type Worker struct {
	*target.Replica
	Path Path
}

func killWorkers(_ Spec, w System) (Injector, error) {
	if len(w.Companions) == 0 {
		return nil, errors.New("companions: there are none to kill")
	}
	s := &workerInjector{workers: w.Companions, struck: map[string]bool{}, quiet: max(settled, w.Target.Recovery())}
	w.Paths, w.Calls = nil, nil
	for _, c := range w.Companions {
		if c.Path != (Path{}) { // the service has an SQL database
			w.Paths, s.watched = append(w.Paths, c.Path), append(s.watched, c)
		}
	}
	var err error
	s.paths, err = w.watchable(context.Background())
	return s, err
}

// workerInjector kills workers while it lasts. Whoever watches over the processes of the run starts them again.
type workerInjector struct {
	workers []Worker
	watched []Worker // those with a path
	paths   []Path   // of these

	mu     sync.Mutex
	struck map[string]bool // workers and what they had written
	last   time.Time       // of the last kill, or of the beginning
	pause  time.Duration   // the longest between two kills: a worker may need long to start
	quiet  time.Duration   // how long no new write must come before the fault ends
	errs   []error
}

// The fault ends when no new write has come for the time that workers need to start, and for quiet after that: the job of a killed worker may come again only
// then. It ends at the latest after longestPause without one.
const (
	settled      = 5 * time.Second // the least quiet
	longestPause = 20 * time.Second
)

// Inject implements Injector.
func (s *workerInjector) Inject(context.Context) error {
	s.last = time.Now()
	return control(s.paths, func(p Path) step.Controller {
		w := s.watched[slices.Index(s.paths, p)]
		return durableWatch{onEffect: func(e durableEffect) { s.onCommit(w, e.name) }}.of(p)
	})
}

// Heal implements Injector. It returns when no worker has been killed for a while, and all of them run again.
func (s *workerInjector) Heal(ctx context.Context) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	await := func(over func() bool) error {
		for !over() {
			select {
			case <-tick.C:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return nil
	}
	errs := []error{await(func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return time.Since(s.last) > min(s.quiet+2*s.pause, longestPause)
	})}
	errs = append(errs, control(s.paths, nobody))
	errs = append(errs, await(func() bool { return !slices.ContainsFunc(s.workers, func(w Worker) bool { return !w.Running() }) }))
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(append(errs, s.errs...)...)
}

// Hits implements Injector: processes killed.
func (s *workerInjector) Hits() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return int64(len(s.struck))
}

// onCommit kills a worker if it is the first time that it has committed such writes.
func (s *workerInjector) onCommit(w Worker, writes string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	name := w.Name() + ": " + writes
	if s.struck[name] {
		return
	}
	s.struck[name] = true
	if len(s.struck) > 1 {
		s.pause = max(s.pause, time.Since(s.last))
	}
	s.last = time.Now()
	s.errs = append(s.errs, w.Kill())
}
