package stages

import (
	"cmp"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// How many stages run at a time.
const (
	usualWidth        = 2 // they wait for about half of their time, and each further one costs a start of the service
	mostMore          = 3 // that join them beside a search
	mostWaiting       = 8 // for a service that mostly waits
	mostCrashTestbeds = 9 // that share its crash points, with two processes each
	mostWithJobs      = 4 // the same if its jobs poll: their work is done when they look in vain, so few points wait
)

// waitsOfPoint counts the waits of a crash point: until its step, after its fault, and after its retry.
const waitsOfPoint = 3

// longWait is one that is worth another testbed, with its start and its memory.
const longWait = 10 * time.Second

// startsQuickly reports whether a testbed opens in a small part of that time. A larger service needs the processors for
// its search.
func startsQuickly(took time.Duration) bool { return took > 0 && 3*took <= longWait }

// room is how many testbeds the stages of a route are worth. It changes when they run, and never what they send.
type room struct {
	width int // stages at a time
	more  int // see moreAtOnce
	waits int // see waitsPerStart; above 0, the explorer does not wait for the end of the check

	oneTestbed bool // the stages hand it on, in the order of the plan. Time may still pass beside them
}

func (t *Test) roomFor(known calibration.Calibration) room {
	of, s := known.Complete(t.o.Target), known.Serving
	r := room{width: width(of, t.o.Parallel)}
	if t.route != nil && t.route.alone {
		if s.StartTook > 0 {
			t.ticket.open(workOfRoute(of, s), s.StartTook)
		}
		return room{width: min(r.width, t.ticket.share()), oneTestbed: t.depth() == combined.Short}
	}
	mayRestore := len(t.finished.turns) > 0 && t.checked.Load() == 0
	if t.o.Parallel > 0 || r.width == 1 || mayRestore {
		r.oneTestbed = r.width == 1 && t.shared.Short
		return r
	}
	r.waits = waitsPerStart(of, s)
	r.width = min(r.width+r.waits, mostWaiting)
	switch {
	case waitsMuch(of, s, t.shared.Short) && startsQuickly(s.StartTook):
		r.more = max(moreAtOnce(of, s), 1)
	case known.Waits.Allowance > 0 && known.Renewal().Rewinds: // its stages wait for restarts, and a new testbed saves one
		r.more = mostMore
	case !t.shared.Short:
		r.more = moreAtOnce(of, s)
	default:
		r.oneTestbed = r.waits == 0 && !s.Stepless && !known.Renewal().Restarts && !of.Consumes()
	}
	return r
}

// workOfRoute estimates how long the short test of a route takes, without its starts.
func workOfRoute(t target.Target, s calibration.Serving) time.Duration {
	const operations = 100
	return longWait + operations*(s.RequestTook+t.Effects())
}

// moreAtOnce is how many more stages run as soon as a search is past its first orders. Most stages wait for claims to
// expire, and a crash point may hold a call for long. As in startsQuickly, each testbed must cost a small part of that.
func moreAtOnce(t target.Target, s calibration.Serving) int {
	if !startsQuickly(s.StartTook) {
		return 0
	}
	more := int(min(t.StaleAfter(), longWait) / (3 * s.StartTook))
	if s.Calls {
		more = max(more, 1)
	}
	return min(more, mostMore)
}

// waitsMuch reports whether a test waits for the outages of a consumer, or for a handler that takes as long as a start.
// Beyond a short test, its many trials also wait for the jobs of a worker.
func waitsMuch(t target.Target, s calibration.Serving, short bool) bool {
	return t.Consumes() || len(t.Companions) > 0 && !short || waitsOfPoint*s.RequestTook > s.StartTook
}

// width is how many stages may run side by side. Each has its own processes and stores, but two would meet in whatever
// the target file names outside of those. A sealed reset reaches nothing there.
func width(t target.Target, asked int) int {
	n := unnamed.Network(t)
	resetsOutside := len(t.Reset.Command) > 0 && !(n.Sealed && n.View && len(t.Allow) == 0)
	outside := t.Running() || t.HasRunningStore() || t.Start.OneProcess || t.Start.Replicas == 1 || t.Schema.EachTime ||
		resetsOutside || len(t.Evidence.Command) > 0 || t.Evidence.File.Path != "" && t.Evidence.File.Path != "stdout"
	for _, call := range t.Calls {
		outside = outside || call.URL != ""
	}
	if outside {
		return 1
	}
	return cmp.Or(asked, usualWidth)
}

// crashTestbeds is how many testbeds share the crash points. Each takes at least two of them, so it may cost the waits
// of two. Without late work, the points may still wait for locks to expire, or for a call that is held.
func crashTestbeds(t target.Target, s calibration.Serving, turn *turn) int {
	switch {
	case turn.waits == 0 && turn.Wide() && (t.StaleAfter() > 0 || s.Calls || s.RequestTook > s.StartTook):
		return 2
	case s.Polls:
		return min(1+2*turn.waits, mostWithJobs)
	}
	return min(1+2*turn.waits, mostCrashTestbeds)
}

// waitsPerStart is how many starts of a service fit into the time that one crash point waits for work. With one
// or more, another testbed is cheaper than waiting. It is 0 if the testbeds would meet in a store.
func waitsPerStart(t target.Target, s calibration.Serving) int {
	if s.OtherStores || s.StartTook <= 0 || width(t, 0) == 1 {
		return 0
	}
	return int(waitsOfPoint * t.Effects() / s.StartTook)
}
