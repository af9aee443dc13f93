package explore

import (
	"context"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

// slowQueue has one job, which its worker takes at the third look.
type slowQueue struct {
	Queues
	looks int
	take  func()
}

func (q *slowQueue) Backlog(context.Context) int {
	q.looks++
	if q.looks == 3 {
		q.take()
	}
	return 1
}

func TestATimerOfAWorkerWaitsUntilTheQueuedJobIsHeld(t *testing.T) {
	for _, sharesConnection := range []bool{false, true} {
		var j jobs
		j.init()
		server, worker := &Process{kind: "server"}, &Process{kind: "worker"}
		j.finding, j.probed, j.within = true, server, time.Hour
		j.idleForms["poll"] = true
		j.libraries.Store(&joblib.Tracker{})
		j.addParked(worker, sighting{form: "poll", queues: sharesConnection}, &ownership{})
		j.brokers = &slowQueue{take: func() { j.addParked(worker, sighting{form: "ship"}, &ownership{}) }}

		waited := j.awaitQueued(t.Context())
		found := j.byEntry(worker, "ship") != nil
		if want := !sharesConnection; waited != want || found != want {
			t.Errorf("shared connection %v: waited %v, found the job %v", sharesConnection, waited, found)
		}
	}
}

func TestTheServerOfAProbeLeavesItsJobToAnother(t *testing.T) {
	for _, otherAsks := range []bool{false, true} {
		var j jobs
		j.init()
		first, other := &Process{kind: "server", asksForJobs: true}, &Process{kind: "server", asksForJobs: otherAsks}
		j.processes = []*Process{first, other}
		j.finding, j.probed, j.within = true, first, time.Hour
		wasMuted := false
		j.brokers = &slowQueue{take: func() {
			wasMuted = j.muted == first
			j.addParked(other, sighting{form: "mail"}, &ownership{})
		}}

		waited := j.leaveToOthers(t.Context())
		if waited != otherAsks || wasMuted != otherAsks || j.muted != nil {
			t.Errorf("another server asks %v: waited %v, the first was muted %v, and now %v is", otherAsks, waited, wasMuted, j.muted)
		}
	}
}
