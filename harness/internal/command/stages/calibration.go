package stages

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
)

// This file passes what one stage has found out to the next ones.

// calibrate gives a turn what is known when it begins.
func (t *Test) calibrate(turn *turn) {
	turn.Known = t.known.Snapshot()
	turn.Target = turn.Known.Complete(t.shared.Target)
	turn.AfterCheck = t.afterCheck
	turn.Learn = func(news calibration.Calibration) {
		t.known.Add(news)
		turn.learned.Add(news)
		signal(turn.news)
	}
}

func (t *Test) afterCheck(ctx context.Context) calibration.Calibration {
	select {
	case <-t.checking.Done():
	case <-ctx.Done():
	}
	return t.known.Snapshot()
}
