package exploration

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// slowStart is the time for a start from which crash points go on in a spare process meanwhile.
const slowStart = 2 * time.Second

// spare is the state of the two servers that take turns at crash points: one starts while the other gets the requests.
type spare struct {
	spareAllowed bool
	spareInUse   bool
	startSkipped bool                        // a crash point has gone on without waiting for a start
	startChecked bool                        // see observe.Observer.CheckStart
	startFailed  error                       // of that check
	serving      int                         // the server that gets the requests, from 0
	startSpare   func(*target.Replica) error // lasts longer than the crash points, since the last one may be a kill
	starting     chan error                  // takes the result of the other's start; nil unless it is starting
}

// restartServer starts the server that was killed. It waits for that start only until it knows that starts are slow,
// and change nothing.
func (x *crashRun) restartServer(ctx context.Context) error {
	killed := x.bed.Replicas[x.serving]
	if !x.spareInUse {
		start := func(ctx context.Context) error {
			began, before := time.Now(), x.changesSoFar(ctx)
			err := killed.Start(ctx)
			x.spareInUse = x.spareAllowed && time.Since(began) >= slowStart && x.changesSoFar(ctx) == before
			return err
		}
		if x.startChecked {
			return start(ctx)
		}
		x.startChecked, x.startFailed = true, x.verifier.CheckStart(ctx, start)
		return x.startFailed
	}
	if err := x.awaitSpare(); err != nil {
		return err
	}
	x.gated[x.serving+1].SetOwner(explore.Unowned)
	x.serving = 1 - x.serving
	x.gated[x.serving+1].SetOwner(0)
	starting := make(chan error, 1)
	go func() { starting <- x.startSpare(killed) }()
	x.starting, x.startSkipped = starting, true
	return nil
}

// awaitSpare waits until both servers run.
func (x *supervisor) awaitSpare() (err error) {
	if x.starting != nil {
		err, x.starting = <-x.starting, nil
	}
	return err
}

// spareIsStarting reports whether awaitSpare would wait.
func (x *supervisor) spareIsStarting() bool { return x.starting != nil && len(x.starting) == 0 }

// isStarting reports whether a server, from 1, is the spare one and has not been waited for.
func (x *supervisor) isStarting(number int) bool { return x.starting != nil && number == 2-x.serving }

// giveUpSpare lets crash points wait for each start from now on. A start may repair what a kill has left, so a finding
// counts only after it.
func (x *supervisor) giveUpSpare() error {
	x.spareAllowed, x.spareInUse, x.startSkipped = false, false, false
	return x.awaitSpare()
}

// awaitSpareFor waits for the start if a retry has no final answer without it.
func (x *crashRun) awaitSpareFor(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
	if x.starting == nil {
		return plays
	}
	plays = x.askUntilFinal(ctx, c, plays, longEnough)
	if slices.ContainsFunc(plays, x.isOpen) {
		explore.AwaitRestart(plays[0].Sent, func() { x.starting <- <-x.starting }) // awaitSpare reports an error
	}
	return plays
}

func (x *system) changesSoFar(ctx context.Context) int { return len(x.ops.Changes(ctx).Changes) }
