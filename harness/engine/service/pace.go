package service

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// PaceMeter measures the single requests that a client sends anyway. The zero value is ready.
type PaceMeter struct {
	mu      sync.Mutex
	effects func() int // so far; nil while they are not counted
	pace    scenarios.Pace
}

// CountEffects also counts the durable effects of each request, until stop is called. It takes control of the paths.
func (m *PaceMeter) CountEffects(ctx context.Context, bed *testbed.Testbed) (stop func() error, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.effects, stop, err = fault.CountEffects(ctx, bed.FaultSystem())
	return stop, err
}

func (m *PaceMeter) effectsSoFar() int {
	if m.effects == nil {
		return 0
	}
	return m.effects()
}

// Begin implements Client.OnFresh. The fastest request counts: the first ones load code and fill caches.
func (m *PaceMeter) Begin() (succeeded func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	began, before := time.Now(), m.effectsSoFar()
	return func() {
		took := time.Since(began)
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.pace.Request == 0 || took < m.pace.Request {
			m.pace.Request = took
		}
		m.pace.Effects = max(m.pace.Effects, m.effectsSoFar()-before)
	}
}

// Pace is what was measured on a testbed.
func (m *PaceMeter) Pace(bed *testbed.Testbed) scenarios.Pace {
	m.mu.Lock()
	defer m.mu.Unlock()
	pace := m.pace
	pace.Setup = bed.SetupTook()
	return pace
}
