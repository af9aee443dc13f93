package duty

import (
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Usage is all that an execution may use up.
type Usage struct {
	Moves   []Move
	Grown   []string // the tables that it adds to
	Totals  []string // see Totals
	Guesses []Guess
}

// Guess is an array or a pool of rows. Only a trial shows whether it has a limit.
type Guess struct {
	Place     string
	Explained bool // a fact says what else stops the retry, so a trial without room leaves no doubt
	Mentioned bool // the request holds a value of the row. It is taken to name that, unless a trial shows otherwise
}

// UsageOf reads the controls of a request with some path.
func UsageOf(facts effect.Facts, ledger result.Ledger, path string) Usage {
	model := effect.Classify(facts)
	u := Usage{Moves: usualMoves(model, facts, ledger), Grown: grown(model, facts, ledger)}
	u.Totals = Totals(u.Moves, ledger)
	for _, w := range facts.Controls {
		if w.Kind != effect.Fresh {
			continue
		}
		for _, g := range guessesIn(model, w, ledger, path) {
			g.Explained = g.Explained || replays(facts.Controls)
			if !slices.Contains(u.Guesses, g) {
				u.Guesses = append(u.Guesses, g)
			}
		}
	}
	return u
}

// Places lists those that a pass must name, unless a trial rules out a limit there.
func (u Usage) Places() []string {
	places := slices.Concat(u.Grown, u.Doubted())
	for _, m := range u.Moves {
		places = schedule.AddNew(places, m.String())
	}
	return places
}

// Doubted lists the guesses that no fact speaks against.
func (u Usage) Doubted() (places []string) {
	for _, g := range u.Guesses {
		if !g.Explained && !g.Mentioned {
			places = schedule.AddNew(places, g.Place)
		}
	}
	return places
}

// replays reports whether a retry has got the first answer again.
func replays(controls []effect.Window) bool {
	return slices.ContainsFunc(controls, func(retry effect.Window) bool {
		isFirst := func(w effect.Window) bool { return w.Kind == effect.Fresh && w.Answer == retry.Answer }
		return retry.Kind == effect.Repetition && len(WordsIn(retry.Answer)) > 0 && slices.ContainsFunc(controls, isFirst)
	})
}

func guessesIn(model *effect.Model, w effect.Window, ledger result.Ledger, path string) (guesses []Guess) {
	request, movesNamedRow := WordsIn(path, w.Request), false
	var pools []Guess
	for _, c := range netChanges(w.Changes) {
		if c.Expires || model.IsJobRecord(c) {
			continue
		}
		place, _ := model.PlaceOf(c, "")
		if c.New == nil { // no trial makes room for a row that is deleted
			named := request[c.Row] || c.Store.HoldsKeys()
			if !named && holdsWork(ledger, place.Table) {
				pools = append(pools, Guess{Place: PoolOf(place.Table)})
			}
			movesNamedRow = movesNamedRow || request[c.Row]
			continue
		}
		isWork := func(column string) bool {
			return holdsWork(ledger, wholeColumn(effect.Place{Table: place.Table, Column: column}))
		}
		for _, m := range LengthsIn(place.Table, c.Old, c.New) {
			if isWork(m.Column) {
				guesses = append(guesses, Guess{Place: LengthOf(m.Place), Explained: m.Step() < 0 && request.holdTextOf(c.Old, m.Column)})
			}
		}
		t := TransitionIn(c.Old, c.New, request)
		hasState := slices.ContainsFunc(t.States, isWork)
		switch {
		case isNamed(c, w, path):
			movesNamedRow = movesNamedRow || hasState
		case hasState || slices.ContainsFunc(t.Shared, isWork):
			mentioned := request[c.Row] || c.Store.HoldsKeys() || request.holdTextOf(c.Old, "")
			pools = append(pools, Guess{PoolOf(place.Table), !hasState, mentioned})
		}
	}
	for i := range pools {
		pools[i].Explained = pools[i].Explained || movesNamedRow
	}
	return append(guesses, pools...)
}

// netChanges has the first and the last state of each row that was there before.
func netChanges(changes []effect.Change) (net []effect.Change) {
	positions := map[[2]string]int{}
	for _, c := range changes {
		row := [2]string{c.Table, c.Row}
		at, seen := positions[row]
		if seen {
			net[at].New = c.New
			continue
		}
		positions[row] = len(net)
		net = append(net, c)
	}
	return slices.DeleteFunc(net, func(c effect.Change) bool { return c.Old == nil })
}

// isNamed reports whether the request holds the key of a row. A number may be there by chance, so it must be in the
// path, and in no other column of the changed rows.
func isNamed(row effect.Change, w effect.Window, path string) bool {
	_, err := strconv.Atoi(row.Row)
	if err != nil {
		return WordsIn(path, w.Request)[row.Row]
	}
	columns := map[effect.Place]bool{}
	for _, c := range w.Changes {
		for column, value := range delta.Read(c.New).Leaves {
			if value.String() == row.Row {
				columns[effect.Place{Table: c.Table, Column: column}] = true
			}
		}
	}
	path, _, _ = strings.Cut(path, "?")
	return len(columns) == 1 && WordsIn(path)[row.Row]
}

// holdTextOf reports whether one of the words is a text in a row, at a path that begins in some way.
func (w Words) holdTextOf(row []byte, prefix string) (found bool) {
	for path, value := range delta.Read(row).Leaves {
		found = found || strings.HasPrefix(path, prefix) && w[value.Text()]
	}
	return found
}
