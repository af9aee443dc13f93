package stages

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file passes what one stage has found out to the next ones.

// calibrate gives a turn what is known when it begins.
func (t *Test) calibrate(turn *turn) {
	turn.Known = t.known.Snapshot()
	turn.Target = turn.Known.Complete(t.shared.Target)
	turn.Learn, turn.AfterCheck = t.learn, t.afterCheck
}

// learn also lets the explorer begin beside the check, if the service mostly waits.
func (t *Test) learn(news calibration.Calibration) {
	t.known.Add(news)
	if waits := waitsPerStart(news.Complete(t.o.Target), news.Serving); waits > 0 && t.o.Parallel == 0 {
		select {
		case t.waiting <- waits:
		default: // the check runs a second time
		}
	}
}

func (t *Test) afterCheck(ctx context.Context) calibration.Calibration {
	select {
	case <-t.checking.Done():
	case <-ctx.Done():
	}
	return t.known.Snapshot()
}

// openAhead has the pool open testbeds for a number of stages that send traffic.
func (t *Test) openAhead(ctx context.Context, probes int) {
	known := t.known.Snapshot()
	settled, err := known.Complete(t.shared.Target).With(scenarios.Scenario{}.Subject, "")
	if err == nil && pool.Applies(t.o.Target) && !known.Renewal().Rewinds { // an error has ended the check
		t.shared.Pool.OpenAhead(ctx, settled, probes)
	}
}
