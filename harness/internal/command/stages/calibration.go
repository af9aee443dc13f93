package stages

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// This file passes what one stage has found out to the next ones.

// calibrate gives a turn what is known when it begins.
func (t *Test) calibrate(stage probe.Stage, turn *turn) {
	turn.Known = t.known.Snapshot()
	if void := turn.earlier; void.isVoid() {
		turn.Known = void.Known.With(void.allowance())
	}
	if turn.first != nil && !stage.Demand.Explores() { // it gets no third turn
		turn.Known = atRealSpeed(turn.Known)
	}
	if turn.earlier != nil { // a finding by chance needs all rounds to come again
		turn.Known.OrderedAll = false
	}
	turn.Target = turn.Known.Complete(t.shared.Target)
	turn.AfterCheck = t.afterCheck
	turn.Learn = func(news calibration.Calibration) {
		t.known.Add(news)
		turn.learned.Add(news)
		signal(turn.news)
	}
}

func atRealSpeed(known calibration.Calibration) calibration.Calibration {
	shortened := known.Waits.Sleeps.Assumption()
	known.Assumed = slices.DeleteFunc(slices.Clone(known.Assumed), func(line string) bool { return line == shortened })
	known.Waits.Sleeps = nil
	return known
}

func (t *Test) afterCheck(ctx context.Context) calibration.Calibration {
	select {
	case <-t.checking.Done():
	case <-ctx.Done():
	}
	return t.known.Snapshot()
}
