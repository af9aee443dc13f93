package fault

import (
	"context"
	"errors"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// These kinds strike by progress. A fault at a fixed time finds a slow request before its first commit.

var replicaKillAfterEffects = Kind{
	Name:     "replica-kill-after-effects",
	Story:    "a server process is killed (SIGKILL) while each request stands right after another durable effect, and started again",
	Sees:     "connections are reset",
	Holds:    "a retry neither repeats nor skips a part of the work",
	On:       anyReplica,
	Wire:     true,
	sweeps:   true,
	Check:    checkSweep,
	Injector: sweepWith((*sweep).holdForKill),
}

var pathCutAfterEffects = Kind{
	Name:     "path-cut-after-effects",
	Story:    "each request loses the answer to another one of its commits; its other connections work",
	Sees:     "503 or 500 for a request that was executed in part",
	Holds:    "the handling of an error does not forget what was committed",
	On:       []Target{Database},
	Wire:     true,
	sweeps:   true,
	Check:    checkSweep,
	Injector: sweepWith((*sweep).cutAnswer),
}

var pathDownAfterEffects = Kind{
	Name:     "path-down-after-effects",
	Story:    "each request loses the database after another one of its durable effects, until it has ended or for a second",
	Sees:     "503 or 500 for a request that was executed in part",
	Holds:    "a request that cannot finish its work does not report success, and a retry does the rest",
	On:       []Target{Database},
	Wire:     true,
	sweeps:   true,
	Check:    checkSweep,
	Injector: sweepWith((*sweep).takeDatabase),
}

// downFor bounds an outage, for a service that tries again by itself.
const downFor = time.Second

func checkSweep(s Spec) error {
	switch {
	case s.Phase == "":
		return errors.New("phase: missing; name a phase with one operation and one client for each key, and its start in at")
	case s.Replica == 0:
		return errors.New("replica: missing; name the one that gets the requests of the phase")
	}
	return nil
}

// Sweeps says whether a fault strikes each request of its phase after another durable effect.
func (s Spec) Sweeps() bool {
	kind, _ := kindOf(s.Kind)
	return kind.sweeps
}

func (s *sweep) cutAnswer(e durableEffect) {
	if e.cut != nil && s.claim(e) != nil {
		e.cut()
	}
}

func (s *sweep) takeDatabase(e durableEffect) {
	if t := s.claim(e); t != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		t.downUntil = time.Now().Add(downFor)
	}
}

func (s *sweep) isDown() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current != nil && time.Now().Before(s.current.downUntil)
}

// holdForKill keeps the answer until the process is dead. So one kill, and one start, serve many requests.
func (s *sweep) holdForKill(e durableEffect) {
	if t := s.claim(e); t != nil {
		t.held <- e
		<-t.killed
	}
}

// kill ends the process and starts it again. release lets the held answers go.
func (s *sweep) kill(ctx context.Context, release func()) error {
	s.replica.KeepDown(true)
	defer s.replica.KeepDown(false)
	err := s.replica.Kill()
	release()
	ctx, cancel := context.WithTimeout(ctx, healWithin)
	defer cancel()
	return errors.Join(err, startAgain(ctx, s.replica))
}

// awaitServer returns when the process is ready. Another fault, or the supervisor of the run, may be starting it.
func (s *sweep) awaitServer(ctx context.Context) {
	if s.replica == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, healWithin)
	defer cancel()
	if process.Poll(ctx, nil, s.replica.Running) == nil {
		_ = s.replica.Start(ctx) // waits for a start that is under way; without one, the next request fails
	}
}
