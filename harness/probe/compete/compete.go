// Package compete races two operations for one resource, such as the last seat of a course.
//
// A Trial is a value that says which rows are edited, and which requests follow. A Runner plays it on the service, and
// rewinds the data afterwards. A limit is something that an execution may use up. Each kind of limit is one file:
// number.go, rows.go, array.go and pool.go. The list kinds in kinds.go registers them.
//
// Whether a mistake shows depends on the room, which is the number of executions that a limit still admits:
//
//	who races               room  the mistake                                file
//	two different requests  1     both take the last seat                    requests.go
//	their jobs              1     the same, after both requests were served  jobs.go
//	two duplicates          1     the booked request is told "sold out"      requests.go
//	two duplicates          2     only "sold out" had stopped the duplicate  duplicates.go
//
// search.go finds a state with room for one, and experiment.go has the trials that prove it. The second request is the
// main request under a new key, a request to another route (rivals.go), or the main request with one other value
// (variation.go, locks.go). A request that only adds to a total needs none (additions.go). late_retry.go sends
// the main request again after the second one.
package compete

import "context"

// Run plays all races, up to the first finding.
func Run(ctx context.Context, runner Runner, o Options) (Outcome, error) {
	s := newSession(runner, o)
	if o.hasRoom() {
		s.outcome.Room = s.duplicateWithRoom(ctx)
	}
	standsIn := o.hasRivals() && s.raceRivals(ctx)
	switch {
	case standsIn:
		s.raceOperations(ctx, Trial{})
	case o.hasItself() && o.Part.Second && o.Part.SharesRow:
		s.resumePair(ctx)
	case o.hasItself():
		s.prepare(ctx, nil)
		s.retryAfterSecond(ctx)
		s.raceOperations(ctx, Trial{})
	case o.hasVariation():
		s.prepare(ctx, nil)
		varied, found := s.findVariation(ctx)
		if found {
			s.raceOperations(ctx, varied)
		}
	}
	if !o.Itself && !s.raced && !o.Part.Second {
		s.outcome.LockedFirst = s.totalsOnlyAddedTo(ctx)
	}
	return s.outcome, s.err
}

// raceOperations races two operations of one route. Their jobs come first, since a request that a limit refuses leaves
// no job. A table that jobs fill comes last, since it stays full.
func (s *session) raceOperations(ctx context.Context, pair Trial) {
	jobs := s.findJobRaces(ctx, pair)
	jobs.raceForTotals(ctx)
	jobs.raceAtLimitsOfTotals(ctx)
	s.raceRequests(ctx, pair)
	if !s.atLimit {
		jobs.raceWhenNearlyFull(ctx)
	}
}
