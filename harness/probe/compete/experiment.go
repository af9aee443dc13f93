package compete

import "context"

// state is a trial without its requests, which may leave little room.
type state struct {
	Trial
	madeUp string   // what the test has changed, such as "the value 3 in shelves.books"; "" for nothing
	sets   *reading // the level that the edits give to a limit; nil without edits
}

// experiment proves a limit: with room for n executions, exactly n operations in a row do their work.
type experiment struct {
	*session
	// watched are the limits that the job of an operation must move, since no answer says that a job was declined.
	// Without them, an operation has done its work if its request has succeeded.
	watched []limit
}

func (e experiment) isOfJobs() bool { return len(e.watched) > 0 }

// room sends some operations in a row, and counts how many do their work. A rate limit proves no limit, so it gives the
// full count.
func (e experiment) room(ctx context.Context, from state, operations int) int {
	t := from.Trial
	t.On429 = WaitOrReport
	if operations <= 2 {
		t.Order = []int{0, 1}[:operations]
	} else {
		t.Fill = operations
	}
	r := e.run(ctx, t)
	if e.isOfJobs() && r.Played && r.successes() < operations { // one failure by chance would mislead the whole search
		r = e.runAgain(ctx, t)
	}
	switch done := r.successes(); {
	case e.isRateLimited(r):
		return operations
	case e.isOfJobs() && done < operations: // a refused request leaves no job to race
		return 0
	case e.isOfJobs():
		return min(done, e.jobsDone(from, r.Rows))
	case done == 1 && operations == 2 && !e.Itself: // the second request may need more room than the first
		return e.run(ctx, t.sending(1)).successes()
	default:
		return done
	}
}

// jobsDone counts the jobs that have moved all watched limits by a whole step.
func (e experiment) jobsDone(from state, c Changes) int {
	done := float64(farAway)
	for _, l := range e.watched {
		start := l.usage().Was
		if from.sets != nil {
			start = from.sets.want
		}
		done = min(done, l.usage().steps(start, l.level(c)))
	}
	return int(max(done, 0))
}

// movement is what a single execution does to a limit after some edits. It takes the place of experiment.room for a
// request that may work only once.
type movement struct {
	edited   bool // the store has made the edits
	ignored  bool // the store has not made them, and gave no error
	from, to float64
}

func (m movement) moves() bool { return m.from != m.to }

// move plays the edits of a trial alone, and then with the main request. The edits must lead to the wanted readings.
func (s *session) move(ctx context.Context, t Trial, l limit, wanted ...reading) movement {
	edited := s.run(ctx, t.sending())
	if !edited.Played || anyDiffers(wanted, edited.Rows) {
		return movement{ignored: edited.Played}
	}
	m := movement{edited: true, from: l.level(edited.Rows), to: l.level(edited.Rows)}
	executed := s.run(ctx, t.sending(0))
	if executed.succeeded() {
		m.to = l.level(executed.Rows)
	}
	return m
}

// moveFrom is move for edits that set the limit itself. If an execution goes one step on from that level, the edits
// need no trial of their own.
func (s *session) moveFrom(ctx context.Context, t Trial, start reading) movement {
	executed := s.run(ctx, t.sending(0))
	u, to := start.usage(), start.level(executed.Rows)
	switch {
	case !executed.Played:
		return movement{}
	case executed.succeeded() && u.steps(start.want, to) == 1 && !isNear(to, u.Is):
		return movement{edited: true, from: start.want, to: to}
	}
	return s.move(ctx, t, start.limit, start)
}

const (
	fewOperations = 16      // in a row; a limit that is further away is brought near
	farAway       = 1 << 30 // a number that fits a column of 32 bits
	nearerBy      = 32      // the factor between two distances, while the size of a limit is unknown
)
