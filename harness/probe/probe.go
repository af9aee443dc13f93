// Package probe is the seam between a test and the code that asks its questions. The packages below it do the work of
// the probes, and package stages gives them their turns.
//
// Data goes one way. The Plan of a probe reads the Test (test.go), and returns each Stage (stage.go). Test.Play (play.go)
// gives a stage its Turn (turn.go), and returns its Outcome (outcome.go). These types know no probe. Each probe has a
// file, and only All knows them all.
package probe

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
)

// All lists the probes, the check first. To add one, write its file, and add its line here.
var All = []Probe{
	checkProbe,
	ordersProbe,
	crashPointsProbe,
	variationsProbe,
	scenariosProbe,
	rivalsProbe,
	flowProbe,
	timersProbe,
}

// Judge lets the probe of a kind judge a saved stage again.
func Judge(kind combined.Kind, s *combined.Stage, dir string, a Answers) error {
	i := slices.IndexFunc(All, func(p Probe) bool { return p.Kind == kind })
	if i < 0 {
		return fmt.Errorf("this release has no probe for results of the kind %q", kind)
	}
	if kind != checkProbe.Kind { // the questions of the check follow from its facts
		a.settleFirstTurn(s)
	}
	return All[i].Judge(s, dir, a)
}
