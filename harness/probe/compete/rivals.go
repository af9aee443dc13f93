package compete

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Rival is a request to another route, or another recorded request, that may meet the main request on one row. The
// check-in of a ticket is a rival of its cancellation.
type Rival struct {
	Name   string
	Ways   iter.Seq[target.Target] // to send it, such as with the token of each user; the first that succeeds counts
	Events bool                    // both requests are webhooks, which their provider delivers in any order
	Raced  *Raced                  // shared with the test of the other route

	// StandsIn says that the rival takes the place of a second operation of the main request. Its first way that meets
	// that request counts, and the two are raced at the limit. It must be the last rival.
	StandsIn bool
	// OnlyBetween says that the rival is not raced. It is only sent between the main request and its retry.
	OnlyBetween bool
}

// Raced says which of two routes races their pair. That route does so each time that its stage runs.
type Raced struct{ by atomic.Pointer[string] }

func (r *Raced) byOtherThan(route string) bool {
	by := r.by.Load()
	return by != nil && *by != route
}

func (r *Raced) take(route string) (taken bool) {
	r.by.CompareAndSwap(nil, &route)
	return !r.byOtherThan(route)
}

// RacedElsewhere reports whether the test of another route races the main request.
func (o Options) RacedElsewhere() bool {
	return slices.ContainsFunc(o.Rivals, func(rival Rival) bool { return rival.Raced.byOtherThan(o.Route) })
}

// raceRivals races each rival that meets the main request. A rival that stands in is only prepared.
func (s *session) raceRivals(ctx context.Context) (standsIn bool) {
	var refused []string
	for _, rival := range s.Rivals {
		if rival.Raced.byOtherThan(s.Route) {
			continue
		}
		opponent, succeeds := s.aim(ctx, rival)
		if !s.goesOn(ctx) {
			break
		}
		if !succeeds && !rival.OnlyBetween {
			refused = append(refused, rival.Name)
		}
		taken := opponent != nil && rival.Raced.take(s.Route)
		if !taken {
			continue
		}
		s.prepare(ctx, opponent)
		s.retryAfterSecond(ctx)
		standsIn = rival.StandsIn
		if !standsIn && !rival.OnlyBetween {
			s.race(ctx, Trial{})
		}
	}
	if len(refused) > 0 {
		s.noteNotChecked(s.Route + " at once with these, which did not succeed from its data: " + strings.Join(refused, ", "))
	}
	return standsIn
}

// aim finds the way in which a rival meets the main request; nil for none. succeeds says that some way does any work.
func (s *session) aim(ctx context.Context, rival Rival) (_ *Opponent, succeeds bool) {
	for ways := slices.Collect(rival.Ways); len(ways) > 0; {
		alone, tried := s.tryWays(ctx, ways)
		if tried == 0 {
			break
		}
		way := ways[tried-1]
		ways = ways[tried:]
		switch {
		case !alone.succeeded():
		case len(alone.Work) == 0:
			succeeds = succeeds || alone.EditedSession // a session makes no pair
		case s.meets(ctx, way, alone):
			return &Opponent{rival, way}, true
		case !rival.StandsIn:
			return nil, true
		default:
			succeeds = true
		}
	}
	return nil, succeeds
}

// tryWays sends a rival in some ways, up to the first way that is not refused. It returns what the last of the tried
// ways does alone. Refusals that change nothing share one trial.
func (s *session) tryWays(ctx context.Context, ways []target.Target) (alone Result, tried int) {
	if s.service.Allowance > 0 { // a process takes few requests, and is replaced only between trials
		ways = ways[:1]
	}
	all := s.play(ctx, Trial{Ways: ways}.sending(1))
	tried = len(all.Answers)
	refused := isRefusal(all.last())
	if tried <= 1 || refused && len(all.Work) == 0 {
		return all, tried
	}
	if refused { // one refusal may have caused the next
		tried = 1
	}
	return s.play(ctx, Trial{Ways: ways[tried-1 : tried]}.sending(1)), tried
}

// meets reports whether two requests update one row, or one of them is refused or does other work after the other.
func (s *session) meets(ctx context.Context, way target.Target, second Result) bool {
	first := s.run(ctx, Trial{}.sending(0))
	if !first.succeeded() {
		return false
	}
	ofSecond := updatedRows(second.Work)
	if slices.ContainsFunc(updatedRows(first.Work), func(row string) bool { return slices.Contains(ofSecond, row) }) {
		return true
	}
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		both := s.play(ctx, Trial{Ways: []target.Target{way}, Order: order})
		if both.successes() < 2 || countNew(both.Work) != countNew(first.Work)+countNew(second.Work) {
			return true
		}
	}
	return false
}

// updatedRows names the rows that were there before, and have other values in the compared columns now.
func updatedRows(work []serial.Row) (rows []string) {
	for _, old := range work {
		same := func(now serial.Row) bool {
			return now.Added && now.Table == old.Table && now.ID == old.ID && maps.Equal(now.Values, old.Values)
		}
		if !old.Added && !slices.ContainsFunc(work, same) {
			rows = append(rows, old.Table+" "+old.ID)
		}
	}
	return rows
}

// countNew is by how many the rows, calls and messages have grown.
func countNew(work []serial.Row) (n int) {
	for _, row := range work {
		if row.Added {
			n++
		} else {
			n--
		}
	}
	return n
}
