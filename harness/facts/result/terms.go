package result

import (
	"slices"
	"strings"
)

// Accepted is a known finding. Each command still shows it, but does not fail for it.
type Accepted struct {
	Checks []string `yaml:"checks" json:"checks,omitempty"` // that fail, such as replay-fidelity; without harms, whatever their harm is
	Stages []string `yaml:"stages" json:"stages,omitempty"` // in which they fail, such as crash-points; default: all
	Routes []string `yaml:"routes" json:"routes,omitempty"` // at which they fail, such as POST /orders; default: all
	Reason string   `yaml:"reason" json:"reason"`           // why it is accepted; reports show it

	Harms    []string `yaml:"harms" json:"harms,omitempty"`       // as idemstorm accept names them, such as doubled orders
	Pair     []string `yaml:"pair" json:"pair,omitempty"`         // in place of routes: two routes that do those harms together
	FoundBy  string   `yaml:"found_by" json:"found_by,omitempty"` // the stage that has found it, and so its trigger; it must run before a harm counts as gone. Default: all
	Thorough bool     `yaml:"thorough" json:"thorough,omitempty"` // a short test cannot show that those harms are gone
}

// AcceptsIn reports whether a stage may have an accepted finding. It must then go on after its first violation.
func AcceptsIn(accepted []Accepted, stage string) bool {
	return slices.ContainsFunc(accepted, func(a Accepted) bool { return a.appliesIn(stage) })
}

// appliesIn lets the name of a whole stage stand for both of its parts.
func (a Accepted) appliesIn(stage string) bool {
	return len(a.Stages) == 0 || slices.Contains(a.Stages, stage) || slices.Contains(a.Stages, WholeStage(stage))
}

// StageOfFailures is the stage of a test whose findings follow a failure. Those of the others follow a retry or a race.
const StageOfFailures = "crash-points"

// hasTriggerOf keeps an accepted race from covering the same harm after a failure, and the other way round.
func (a Accepted) hasTriggerOf(f Finding, harm string) bool {
	isOfFailure := WholeStage(a.FoundBy) == StageOfFailures
	switch {
	case a.FoundBy == "", a.FoundBy == f.Stage:
		return true
	case f.AnyTrigger:
		return isOfFailure || !slices.Contains(SplitNames(f.AfterFailure), harm)
	}
	return isOfFailure == (WholeStage(f.Stage) == StageOfFailures)
}

// Covers reports whether an entry accepts one harm of a finding at its route.
func Covers(a Accepted, f Finding, harm string) bool {
	switch {
	case !a.appliesIn(f.Stage), !a.hasTriggerOf(f, harm):
		return false
	case len(a.Harms) == 0:
		return slices.Contains(a.Checks, f.Invariant)
	}
	ofCheck := len(a.Checks) == 0 || slices.Contains(a.Checks, f.Invariant)
	return ofCheck && slices.Contains(a.Harms, harm) && JoinNames(a.Pair...) == f.Pair
}

// Acceptance is why a finding is accepted, or else lists its harms that are not.
func Acceptance(accepted []Accepted, f Finding) (reason string, unknown []string) {
	var reasons []string
	for _, harm := range HarmsOf(f.Violation) {
		switch at := slices.IndexFunc(accepted, func(a Accepted) bool { return Covers(a, f, harm) }); {
		case at < 0:
			unknown = append(unknown, harm)
		case !slices.Contains(reasons, accepted[at].Reason):
			reasons = append(reasons, accepted[at].Reason)
		}
	}
	if len(unknown) > 0 {
		return "", unknown
	}
	return strings.Join(reasons, "; "), nil
}

// Terms say which violations fail a service. Under the zero value, all do.
type Terms struct {
	Accept []Accepted `json:"accept,omitempty"`
	Warns  bool       `json:"warns,omitempty"` // a wrong answer beside right data is only a warning

	AnyTrigger bool `json:"-"` // see Finding
}

// At leaves out what is accepted only at routes with other names.
func (t Terms) At(route ...string) Terms {
	t.Accept = slices.DeleteFunc(slices.Clone(t.Accept), func(a Accepted) bool {
		names := slices.Concat(a.Routes, a.Pair)
		return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(route, name) })
	})
	return t
}

// Weigh makes a finding of the violation of a stage or a scenario.
func (t Terms) Weigh(v Violation, stage string) Finding {
	f := Finding{Violation: v, Stage: stage, AnyTrigger: t.AnyTrigger}
	f.Accepted, _ = Acceptance(t.Accept, f)
	f.Warning = t.Warns && v.OfAnswer && f.Accepted == ""
	return f
}
