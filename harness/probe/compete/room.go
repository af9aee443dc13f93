package compete

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// roomSearch collects the edits after which no limit refuses a second execution.
type roomSearch struct {
	*session
	pair  Trial
	rooms []room

	plain   Result // of one execution without edits
	once    Result // of one execution, with room in the earlier kinds of limits
	retried Result // the same with its retry. Both are empty for the first kind

	unlimited []effect.Place // the numbers that an execution also moves on from their next value
	refilled  bool           // a stock that an execution empties has got a larger value
	refused   bool           // the store or the service has refused such a value
	ignored   bool           // the store has dropped such a value without an error

	cleared, doubted []string // the names of the limits, by their conclusions
}

// room is the edits that let a limit admit a second execution.
type room struct {
	limit
	edits     []capture.Edit
	needed    bool // the limit is known to stop an execution without the edits
	mayBeFlag bool // the level may only say yes or no, so that the edits lead to a state that never occurs
}

// conclusion says whether a limit may still be all that stops a duplicate.
type conclusion int

const (
	untried      conclusion = iota // what the check has shown stands
	unclear                        // it may; a pass names that assumption
	ruledOut                       // the limit has got room, or is none
	explainsKind                   // something else stops the duplicate, which rules out all unclear limits of the kind
)

func ruledOutIf(proved bool) conclusion {
	if proved {
		return ruledOut
	}
	return unclear
}

func (s *session) newRoomSearch(ctx context.Context, pair Trial) *roomSearch {
	return &roomSearch{session: s, pair: pair, plain: s.run(ctx, pair.sending(0))}
}

func (r *roomSearch) keep(made room) { r.rooms = append(r.rooms, made) }

// trial has the edits so far, and no requests.
func (r *roomSearch) trial() Trial { return r.trialWith(r.rooms) }

func (r *roomSearch) trialWith(rooms []room) Trial {
	t := r.pair
	for _, kept := range rooms {
		t = t.with(kept.edits...)
	}
	return t
}

// widen makes room in the limits of one kind.
func (r *roomSearch) widen(ctx context.Context, limits []limit) {
	names := map[conclusion][]string{}
	for _, l := range limits {
		c := l.widen(ctx, r)
		names[c] = append(names[c], l.usage().name)
	}
	r.cleared = slices.Concat(r.cleared, names[ruledOut], names[explainsKind])
	if len(names[explainsKind]) > 0 {
		r.cleared = append(r.cleared, names[unclear]...)
	} else {
		r.doubted = append(r.doubted, names[unclear]...)
	}
}

// widened lists the limits that have got room.
func (r *roomSearch) widened() (limits []limit) {
	for _, kept := range r.rooms {
		limits = append(limits, kept.limit)
	}
	return limits
}

// afterOne reads the widened limits after one execution.
func (r *roomSearch) afterOne(ctx context.Context) []reading {
	return readAll(r.widened(), r.run(ctx, r.trial().sending(0)).Rows)
}

// unclearPlaces lists the limits that a pass must name.
func (r *roomSearch) unclearPlaces() []string {
	places := slices.DeleteFunc(r.Usage.Places(), func(place string) bool {
		return slices.Contains(r.cleared, place) && !slices.Contains(r.doubted, place)
	})
	for _, g := range r.Usage.Guesses {
		if !g.Explained && slices.Contains(r.doubted, g.Place) {
			places = schedule.AddNew(places, g.Place)
		}
	}
	return places
}

// isGuessed reports whether the check has seen an array or a pool as work.
func (r *roomSearch) isGuessed(name string) bool {
	return slices.ContainsFunc(r.Usage.Guesses, func(g duty.Guess) bool { return g.Place == name })
}

// mayLackRows reports whether a trial may lead the service to a row that is not there. Work that follows the answer
// could wait for that row, and be done in a later trial.
func (r *roomSearch) mayLackRows() bool { return !r.service.WorksAfterAnswer }
