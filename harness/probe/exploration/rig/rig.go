// Package rig sends and judges the trials of one route on one testbed. It is all that searches, pairs and crash points
// share, and it knows none of them.
package rig

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
)

// Rig sends and judges the trials of one route on one testbed.
type Rig struct {
	*system
	sender
	recorder
	comparison
	ageing

	Judge        *explore.Judge
	Aim          Aim
	LateEvidence bool           // see noteLate
	Stuck        atomic.Bool    // a key had no final answer in time: the verdict is known, so the other keys get less time
	announced    *announcements // see Webhooks
	Connections  int            // the most that the struck server has had to one store
	Side         sideActors
	explored     *calibration.Explored // nil for requests that run together

	// These say how a probe leaves the testbed.
	Recovered   bool // after the faults, each struck server has done all its work
	MayHandBack bool // requests have run together, and those of the main route alone
	left        bool // see Leave

	Rewarm func(context.Context) error // follows broken connections in place of the plain requests; may be nil
}

// Aim says at whose steps faults strike. Once they do, no key expires by itself.
type Aim int

// The aims of faults.
const (
	NoFaults Aim = iota
	AtRequests
	AtDuplicates // of requests whose work is done
)

func newRig(o Options) *Rig {
	s := &system{Opts: o.WithDefaults(), Started: time.Now()}
	s.Known.Add(o.known)
	return &Rig{system: s, sender: sender{system: s, alike: true}, recorder: recorder{system: s, Testbed: testbeds.Add(1)}}
}

// Idle returns a rig without a testbed.
func Idle() *Rig { return newRig(Options{}) }

// Client is the client of the n-th request.
func (x *Rig) Client(n int) *explore.Client {
	if x.Opts.OneProcess {
		return x.Clients[0]
	}
	return x.Clients[n]
}

// System makes a scenario ready for explore.Search and replays.
func (x *Rig) System(s explore.Scenario) explore.System { return x.Stage.System(s) }

// Reducible reports whether schedules that differ only in the order of commuting steps may be skipped; if not, why.
func (x *Rig) Reducible() (ok bool, why string) {
	switch {
	case !x.Bed.Target.Reduction && len(x.Stores) > 0:
		return false, x.Bed.Target.Words().Attempts + " may share data in " + service.Listed(x.Stores)
	case x.Opts.OneProcess:
		return false, x.Bed.Target.Words().Attempts + " to one process may share its memory"
	}
	return true, ""
}

// Processes is the number of server processes.
func (x *Rig) Processes() int { return len(x.Clients) }

// AttemptName names the n-th actor, from 0.
func (x *Rig) AttemptName(n int) string {
	return fmt.Sprintf("%s %d", x.Bed.Target.Words().Attempt, n+1)
}

// UsesOtherStores reports whether the service was connected to a store that its target file does not name.
func (x *Rig) UsesOtherStores() bool { return len(x.Stores) > 0 }
