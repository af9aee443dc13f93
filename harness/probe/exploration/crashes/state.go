package crashes

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// crashRun is the crash points of an exploration, while they run.
type crashRun struct {
	*rig.Rig
	*damage
	parking
	claims
	lagging

	cuts            int64         // see refreshes
	retried         bool          // in the last point, the struck server has answered a retry without an error
	down            atomic.Bool   // a store has an outage
	longestRecovery time.Duration // see noteRecovery
	sessions        sync.Map      // the process that has the session, by key; see noteSession

	startChecked bool  // a killed server has started again
	startFailed  error // of that start

	madeUpFor hiddenLosses
	outwaited outwaited
}

// idleCrashRun has no testbed. It can only list its faults.
func idleCrashRun() *crashRun { return &crashRun{Rig: rig.Idle()} }

// damage is what crash points have done to the processes. It outlasts their run.
type damage struct {
	backoff backoff

	brokerCuts int64 // the connections to brokers that faults had cut at the last crash point
}

// claims is what the crash points have seen of blocked keys.
type claims struct {
	longestClaim atomic.Int64 // the time.Duration of the longest wait that a final answer has ended
	suspected    atomic.Bool  // a key has outlasted that, and its point is not judged yet
	waitsAnew    bool         // the open point was given up, and runs again without shortcuts
	skipsAgeing  bool         // for that run
	storedErrors []int        // the statuses that askForStored has found
	storedKey    string       // the latest key that has such an error
}
