package fault

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// redisErrors answers commands as a server does that cannot serve for a while.
var redisErrors = Kind{
	Name:  "redis-errors",
	Story: "some of the commands to Redis fail with an error (code), such as READONLY after a failover or LOADING after a restart",
	Sees:  "nothing: the bundled server stores no keys in Redis",
	Holds: "a request that gets no lock is refused, or something else protects its work",
	On:    []Target{Redis},
	Wire:  true,
	Check: func(s Spec) error {
		if codes := errorsOf(Redis); !slices.Contains(codes, s.Code) {
			return fmt.Errorf("code: %q is none of %s", s.Code, strings.Join(codes, ", "))
		}
		return nil
	},
	Injector: func(s Spec, w System) (Injector, error) {
		paths, err := findPaths(s, w)
		return &errorInjector{code: s.Code, codes: errorsOf(Redis), share: s.shareOrAll(), paths: paths}, err
	},
}

// errorsOf lists the codes of the errors that the stores of a part can answer.
func errorsOf(part Target) (codes []string) {
	for _, d := range drivers.All {
		for _, f := range d.Faults {
			if Target(d.Part) == part && f.Action.Verb == wire.Fail {
				codes = append(codes, f.Action.Code)
			}
		}
	}
	return codes
}

// errorInjector controls some paths while it lasts.
type errorInjector struct {
	code      string
	codes     []string // all that the store has
	share     float64
	paths     []Path
	seen, hit atomic.Int64
	reads     atomic.Int64 // that have passed an error which only writes get
}

// Inject implements Injector.
func (s *errorInjector) Inject(context.Context) error { return s.control(s) }

// Heal implements Injector.
func (s *errorInjector) Heal(context.Context) error { return s.control(nil) }

func (s *errorInjector) control(c step.Controller) error {
	for _, p := range s.paths {
		if err := p.Route.SetController(c); err != nil {
			return fmt.Errorf("control the path of replica %d to %s: %w", p.Replica, p.Target, err)
		}
	}
	return nil
}

// Hits implements Injector: commands that it answered. A service that has only read has met a server that refuses
// writes all the same, so then its reads count.
func (s *errorInjector) Hits() int64 {
	if s.seen.Load() == 0 {
		return s.reads.Load()
	}
	return s.hit.Load()
}

// Decide implements step.Controller.
func (s *errorInjector) Decide(_ context.Context, at *step.Step) wire.Action {
	raises := func(code string) bool { return at.Raises != nil && at.Raises(code) != "" }
	if !raises(s.code) {
		if slices.ContainsFunc(s.codes, raises) { // it does not only set the connection up
			s.reads.Add(1)
		}
		return wire.Action{}
	}
	n := float64(s.seen.Add(1))
	if int64(n*s.share) == int64((n-1)*s.share) {
		return wire.Action{}
	}
	s.hit.Add(1)
	return wire.Action{Verb: wire.Fail, Code: s.code}
}

// Ended implements step.Controller.
func (s *errorInjector) Ended(*step.Step, step.Outcome) {}
