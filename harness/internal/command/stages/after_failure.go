package stages

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// Once a short test has failed, its verdict stands. The other stages may look for a worse finding, but not for long.
const (
	leastAfterFailure = time.Minute     // from the beginning of the test
	checksTillEnd     = 6               // the same for a slow service, in times of its check
	afterWorst        = 5 * time.Second // in which a running search may explain doubled or lost work by its steps
)

// ending tells the stages of an event, such as the end of a failed test.
type ending struct {
	context.Context
	end func()
}

func newEnding() ending {
	ctx, end := context.WithCancel(context.Background())
	return ending{ctx, end}
}

// endOfFailed is that time; zero if they go on for as long as they need.
func (t *Test) endOfFailed() time.Time {
	if !t.shared.Short || t.o.All || t.o.Time > 0 {
		return time.Time{}
	}
	return t.began.Add(max(leastAfterFailure, checksTillEnd*t.checkTook()))
}

// endAfter takes a final result. beside says that stages run ahead of their turn.
func (t *Test) endAfter(turn *turn, beside bool) {
	if at := t.endOfFailed(); turn.exit == verdict.ExitViolated && !at.IsZero() {
		left := time.Until(at)
		if turn.endsTest && beside {
			left = min(left, afterWorst)
		}
		time.AfterFunc(left, t.ending.end)
	}
}

// hasFailed is why a stage has no result then.
const hasFailed = "the test has failed; --all goes on"

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
