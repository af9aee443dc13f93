package target

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Accepted is a known finding. idemstorm test still shows it, but does not fail for it.
type Accepted struct {
	Checks []string `yaml:"checks" json:"checks,omitempty"` // that fail, such as replay-fidelity; without harms, whatever their harm is
	Stages []string `yaml:"stages" json:"stages,omitempty"` // in which they fail, such as crash-points; default: all
	Routes []string `yaml:"routes" json:"routes,omitempty"` // at which they fail, such as POST /orders; default: all
	Reason string   `yaml:"reason" json:"reason"`           // why it is accepted; reports show it

	Harms    []string `yaml:"harms" json:"harms,omitempty"`       // as idemstorm accept names them, such as doubled orders
	Pair     []string `yaml:"pair" json:"pair,omitempty"`         // in place of routes: two routes that do those harms together
	FoundBy  string   `yaml:"found_by" json:"found_by,omitempty"` // the stage that must run before a harm counts as gone; default: all
	Thorough bool     `yaml:"thorough" json:"thorough,omitempty"` // a short test cannot show that those harms are gone
}

// AcceptsIn reports whether a stage may have an accepted finding. It must then go on after its first violation.
func AcceptsIn(accepted []Accepted, stage string) bool {
	return slices.ContainsFunc(accepted, func(a Accepted) bool { return CoversStage(a, stage) })
}

// CoversStage reports whether an entry applies in a stage. The name of a whole stage stands for both of its parts.
func CoversStage(a Accepted, stage string) bool {
	return len(a.Stages) == 0 || slices.Contains(a.Stages, stage) || slices.Contains(a.Stages, result.WholeStage(stage))
}

func (t Target) validateAccepted() error {
	for i, a := range t.Accept {
		switch {
		case len(a.Checks)+len(a.Harms) == 0:
			return fmt.Errorf("accept[%d].checks: missing, and so are harms; remove the entry, or write the checks that fail, such as [replay-fidelity]", i)
		case len(a.Pair) > 0 && (len(a.Pair) != 2 || len(a.Harms) == 0 || len(a.Routes) > 0):
			return fmt.Errorf("accept[%d].pair: name two routes, write their harms, and leave out routes", i)
		case strings.TrimSpace(a.Reason) == "":
			return fmt.Errorf("accept[%d].reason: missing; write why the finding is accepted", i)
		}
	}
	return nil
}
