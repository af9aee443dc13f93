package scenarios

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
)

const kindFailover = "failover"

// Loss is the loss that the scenario allows: commits acknowledged shortly before one of its faults may be gone. It is zero where every acknowledged
// commit must survive.
func (s Scenario) Loss() invariant.Loss {
	for i, f := range s.Faults {
		if window, ok := f.LossWindow(postgres.Replication(s.Subject.Standby)); ok {
			return invariant.Loss{Fault: i + 1, Kind: f.Kind, Window: window}
		}
	}
	return invariant.Loss{}
}

// validateLoss refuses a failover without a standby, a fault on a server that a failover has replaced, and two faults that may lose commits, since
// their losses could not be told apart.
func (s Scenario) validateLoss() error {
	losing := -1
	for i, f := range s.Faults {
		if f.Kind == kindFailover && s.Subject.Standby == "" {
			return fmt.Errorf("faults[%d].kind: a failover needs a standby; set subject.standby to asynchronous or synchronous", i)
		}
		// After a failover the old primary is gone for good, so no later fault can strike it.
		for j, earlier := range s.Faults {
			if j != i && earlier.Kind == kindFailover && f.At >= earlier.At && fault.NeedsPostgres([]fault.Spec{f}) {
				return fmt.Errorf("faults[%d].at: it strikes the database server that faults[%d], a failover, has replaced for good", i, j)
			}
		}
		if _, ok := f.LossWindow(postgres.Replication(s.Subject.Standby)); !ok {
			continue
		}
		if losing >= 0 {
			return fmt.Errorf("faults[%d]: it may lose acknowledged commits, and so may faults[%d]; a scenario may have one such fault", i, losing)
		}
		losing = i
	}
	return nil
}
