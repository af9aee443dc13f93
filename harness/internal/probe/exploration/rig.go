package exploration

import (
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
)

// rig sends and judges trials. It is all that searches, pairs and crash points share.
type rig struct {
	*system
	sender
	recorder
	comparison
	ageing

	judge        *explore.Judge
	aim          aim
	lateEvidence bool           // see noteLate
	stuck        atomic.Bool    // a key had no final answer in time: the verdict is known, so the other keys get less time
	announced    *announcements // see webhooks
}

// aim says at whose steps faults strike. Once they do, no key expires by itself.
type aim int

const (
	noFaults aim = iota
	atRequests
	atDuplicates // of requests whose work is done
)

func newRig(o ExploreOptions) *rig {
	s := &system{opts: o.WithDefaults(), started: time.Now()}
	s.known.Add(o.known)
	return &rig{
		system: s, sender: sender{system: s, alike: true},
		recorder: recorder{system: s, testbed: testbeds.Add(1)},
	}
}
