package explore

import (
	"context"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/provider/joblib"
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
