package stages

import (
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/cost"
)

// meter sums the costs of a test or of a stage. It is safe for concurrent use.
type meter struct{ starts, operations atomic.Int64 }

func (m *meter) add(c cost.Cost) {
	m.starts.Add(int64(c.Starts))
	m.operations.Add(int64(c.Operations))
}

func (m *meter) total() cost.Cost {
	return cost.Cost{Starts: int(m.starts.Load()), Operations: int(m.operations.Load())}
}
