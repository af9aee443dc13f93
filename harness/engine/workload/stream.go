package workload

import (
	"math"
	"math/rand/v2"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// stream hands operations to clients in turn (closed loop) or gives them due times (open loop).
type stream struct {
	b        *builder
	arrivals arrivals
	client   int
}

func newStream(b *builder) *stream {
	s := &stream{b: b}
	if b.Loop == Open {
		n := max(1, round(Arrived(b.Phase)))
		s.arrivals = arrivals{kind: b.Arrivals, span: float64(b.For), n: n, ramp: ramp{b.Rate, b.RampTo}}
	}
	return s
}

// send sends one operation. One without a key does not count as an arrival: it is due with the last one.
func (s *stream) send(o history.Operation) {
	switch {
	case s.b.Loop == Closed:
		o.Client = s.client % s.b.Clients
		s.client++
	case o.Key == "":
		o.DueNS = s.arrivals.due
	default:
		o.DueNS = s.arrivals.next(s.b.rnd)
	}
	if o.Key != "" {
		s.b.chooseManners(&o)
	}
	s.b.send(o)
}

// arrivals gives the due times of an open loop, in order.
type arrivals struct {
	kind  Arrivals
	span  float64 // nanoseconds
	n, i  int
	ramp  ramp    // to is 0 for a steady rate
	level float64 // last arrival as a share of the span, at a steady rate
	due   int64   // last arrival
}

// next returns the next due time. A Poisson process with a known count n is n independent uniform times, and this draws them in ascending order.
func (a *arrivals) next(r *rand.Rand) int64 {
	i := a.i
	a.i++
	if a.kind == Constant {
		a.level = float64(i) / float64(a.n)
	} else {
		left := float64(max(1, a.n-i))
		a.level = 1 - (1-a.level)*math.Pow(1-r.Float64(), 1/left)
	}
	switch {
	case a.ramp.to != 0:
		a.due = int64(a.span * a.ramp.timeOf(a.level))
	case a.kind == Constant: // in this order, since saved plans depend on the rounding
		a.due = int64(a.span * float64(i) / float64(a.n))
	default:
		a.due = int64(a.level * a.span)
	}
	return a.due
}

// share selects an exact number of total items at random, one item at a time.
type share struct{ left, total int }

func newShare(of float64, total int) *share { return shareOf(round(of*float64(total)), total) }

func shareOf(n, total int) *share { return &share{left: n, total: total} }

func (s *share) next(r *rand.Rand) bool {
	if s.total <= 0 {
		return false
	}
	hit := r.IntN(s.total) < s.left
	s.total--
	if hit {
		s.left--
	}
	return hit
}

func round(f float64) int { return int(math.Round(f)) }
