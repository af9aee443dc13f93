package timers

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func withOneProcess(t pool.Traffic) pool.Traffic {
	t.Dir = filepath.Join(t.Dir, "one-process")
	t.Target.Start.Replicas = 1
	t.Target.Companions = slices.Clone(t.Target.Companions)
	for i := range t.Target.Companions {
		t.Target.Companions[i].Replicas = 1
	}
	return t
}

func open(ctx context.Context, p *pool.Pool, t pool.Traffic) (*pool.Session, error) {
	if err := os.MkdirAll(t.Dir, 0o755); err != nil {
		return nil, err
	}
	o := pool.TrafficOptions(t.Target)
	o.Dir = t.Dir
	o.Follow, o.Lazy, o.Ordered = true, true, true
	t.Own, t.Options = true, &o
	started := time.Now()
	s, err := p.Another().Serve(ctx, t)
	if err != nil {
		return nil, err
	}
	testbed.AdmitRoutes(s.Testbed)
	s.Observer = s.Operations.Observe(ctx, started)
	return s, nil
}

// control lasts until the testbed closes. It holds no step of a process without a twin, whose own ticks would pile up.
func control(s *pool.Session, m *meeting) error {
	hasTwin := func(process *target.Replica) bool {
		return slices.ContainsFunc(s.Target.Companions, func(c target.Companion) bool {
			return c.Processes() > 1 && strings.HasPrefix(process.Name(), c.Name+" ")
		})
	}
	_, err := s.Attached().Control(func(r *store.Route) step.Controller {
		switch n := r.Process; {
		case n > 0 && n <= len(s.Replicas):
			return member{m, s.Replicas[n-1].Name()}
		case n < 0 && -n <= len(s.Companions) && hasTwin(s.Companions[-n-1]):
			return member{m, s.Companions[-n-1].Name()}
		case n < 0:
			return listener{m}
		}
		return nil
	})
	return err
}

// exited names the processes whose timers could not run to the end.
func exited(s *pool.Session) (lines []string) {
	restarted := s.Operations.Keeper().Record().Companions
	for _, process := range slices.Concat(s.Replicas, s.Companions) {
		if !process.Running() || slices.Contains(restarted, process.Name()) {
			lines = append(lines, process.Name()+" has exited while the test waited for timers; see its log")
		}
	}
	return lines
}
