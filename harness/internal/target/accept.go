package target

import (
	"fmt"
	"strings"
)

// Accepted is a known finding. idemstorm test still shows it, but does not fail for it.
type Accepted struct {
	Checks []string `yaml:"checks" json:"checks"`           // that fail, such as replay-fidelity
	Stages []string `yaml:"stages" json:"stages,omitempty"` // in which they fail, such as crash-points; default: all
	Routes []string `yaml:"routes" json:"routes,omitempty"` // at which they fail, such as POST /orders; default: all
	Reason string   `yaml:"reason" json:"reason"`           // why it is accepted; reports show it
}

func (t Target) validateAccepted() error {
	for i, a := range t.Accept {
		switch {
		case len(a.Checks) == 0:
			return fmt.Errorf("accept[%d].checks: missing; write the checks that fail, such as [replay-fidelity]", i)
		case strings.TrimSpace(a.Reason) == "":
			return fmt.Errorf("accept[%d].reason: missing; write why the finding is accepted", i)
		}
	}
	return nil
}
