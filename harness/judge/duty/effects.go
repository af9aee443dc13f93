package duty

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Effect is a part of the work that takes effect by itself: a commit, a call or a message.
type Effect struct {
	Store   effect.Store
	Table   string // the first one that it changes
	Updated string // a table in which it changes a row that was there before; "" for none
}

// Effects lists those of the last fresh control. It leaves out what the ledger calls harmless, and what another fresh
// control lacks.
func Effects(facts effect.Facts, ledger result.Ledger) (effects []Effect) {
	fresh := slices.DeleteFunc(slices.Clone(facts.Controls), func(w effect.Window) bool { return w.Kind != effect.Fresh })
	if len(fresh) == 0 {
		return nil
	}
	model := effect.Classify(facts)
	tableOf := func(c effect.Change) string {
		place, _ := model.PlaceOf(c, "")
		return place.Table
	}
	var commits []string
	created := map[[2]string]bool{}
	for _, c := range fresh[len(fresh)-1].Changes {
		table, row := tableOf(c), [2]string{c.Table, c.Row}
		lacks := func(w effect.Window) bool {
			return !slices.ContainsFunc(w.Changes, func(other effect.Change) bool { return other.Table == c.Table || tableOf(other) == table })
		}
		if !holdsWork(ledger, table) || slices.ContainsFunc(fresh, lacks) {
			continue
		}
		commit := cmp.Or(c.Tx, table)
		if !slices.Contains(commits, commit) {
			commits, effects = append(commits, commit), append(effects, Effect{Store: c.Store, Table: table})
		}
		created[row] = created[row] || c.Old == nil
		if e := &effects[slices.Index(commits, commit)]; !created[row] && !c.Expires {
			e.Updated = cmp.Or(e.Updated, table)
		}
	}
	return effects
}

func holdsWork(ledger result.Ledger, table string) bool {
	return slices.ContainsFunc(ledger, func(e result.Entry) bool {
		counts := e.Account == result.AccountCompared || e.Account == result.AccountQuestion || e.Account == result.AccountViolation
		return counts && strings.HasPrefix(e.Place+".", table+".")
	})
}

// Source says which steps make the changes of a store.
type Source struct {
	Steps       schedule.Store
	NamesTables bool // their footprints name the tables that they write
}

// Sources has the stores whose drivers state that. The changes of any other store can come from any step.
type Sources map[effect.Store]Source

// Reaches reports whether faults at some steps can part all effects: each can come from one of these steps.
func (sources Sources) Reaches(steps []schedule.Step, effects []Effect) bool {
	for _, e := range effects {
		source, known := sources[e.Store]
		makes := func(s schedule.Step) bool {
			return s.Store == source.Steps && (!source.NamesTables || e.isWrittenBy(s))
		}
		if known && !slices.ContainsFunc(steps, makes) {
			return false
		}
	}
	return len(steps) > 0
}

func (e Effect) isWrittenBy(s schedule.Step) bool {
	return s.Footprint.All || accessTo(e.Table, s)&(schedule.Inserts|schedule.Locks|schedule.Deletes) != 0
}

func accessTo(table string, s schedule.Step) (as schedule.Access) {
	for _, u := range s.Footprint.Uses {
		name := words(u.Of) // with its schema first
		if len(name) > 0 && slices.Contains(words(table), name[len(name)-1]) {
			as |= u.As
		}
	}
	return as
}

// words splits the name of a table, however it is quoted and qualified.
func words(table string) []string {
	return strings.FieldsFunc(strings.ToLower(table), func(r rune) bool { return strings.ContainsRune("\"`.:() ", r) })
}
