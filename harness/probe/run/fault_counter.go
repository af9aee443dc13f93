package run

import (
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

// faultCounter records faults, and tells the testbed which are in force.
type faultCounter struct {
	next   fault.Recorder
	faults *store.Faults
}

// Fault implements fault.Recorder.
func (c faultCounter) Fault(f history.Fault) {
	switch f.Phase {
	case history.FaultStriking:
		c.faults.Begin()
	case history.FaultHealed:
		c.faults.End()
	}
	c.next.Fault(f)
}
