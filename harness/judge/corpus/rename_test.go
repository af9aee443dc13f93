package corpus

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// renamer gives other words to the tables, columns, keys and hosts of a service.
type renamer struct {
	suffix string
	places map[string]string
}

// renamed returns the service with new names. The records of job libraries keep theirs, which the library chooses.
func (s service) renamed(suffix string) service {
	r, out := renamer{suffix, map[string]string{}}, service{}
	for _, st := range s.Stages {
		f := *st.Whole.Effects
		m := effect.Classify(effect.Facts{Declared: f.Declared})
		f.Controls, f.Reference = r.windows(m, f.Controls), r.windows(m, f.Reference)
		st.Whole.Effects, st.Schedules = &f, slices.Clone(st.Schedules)
		for i, schedule := range st.Schedules {
			if schedule.Changes != nil {
				st.Schedules[i].Changes = &r.windows(m, []effect.Window{*schedule.Changes})[0]
			}
		}
		out.Stages = append(out.Stages, st)
	}
	for i := range out.Stages {
		d := &out.Stages[i].Whole.Effects.Declared
		for _, list := range []*[]string{&d.NotCompared, &d.Once, &d.Counted, &d.Elsewhere, &d.OnceCalls, &d.UndeclaredCalls, &d.MayLose} {
			*list = slices.Clone(*list)
			for n, place := range *list {
				if renamed, known := r.places[place]; known {
					(*list)[n] = renamed
				}
			}
		}
	}
	return out
}

func (r renamer) windows(m *effect.Model, list []effect.Window) []effect.Window {
	list = slices.Clone(list)
	for i := range list {
		w := &list[i]
		for _, changes := range []*[]effect.Change{&w.Changes, &w.AtFault} {
			*changes = slices.Clone(*changes)
			for n, c := range *changes {
				if !m.IsJobRecord(c) {
					(*changes)[n] = r.change(c)
				}
			}
		}
	}
	return list
}

// word keeps nothing of a name that a list of words could match.
func (r renamer) word(name string) string {
	return strings.Map(func(c rune) rune {
		if c >= 'a' && c <= 'z' {
			return 'a' + (c-'a'+13)%26
		}
		return c
	}, name) + r.suffix
}

var firstWord = regexp.MustCompile(`^[a-z_]+:`)

func (r renamer) change(c effect.Change) effect.Change {
	was := c
	switch c.Store {
	case effect.Redis:
		c.Row = firstWord.ReplaceAllStringFunc(c.Row, func(w string) string { return r.word(strings.TrimSuffix(w, ":")) + ":" })
	case effect.Calls:
		at := strings.LastIndex(c.Table, " ") + 1
		c.Table = c.Table[:at] + r.word(c.Table[at:])
		r.places[effect.CallsTo(was.Table[at:])[0]] = effect.CallsTo(c.Table[at:])[0]
	case effect.Postgres, effect.MySQL, effect.SQLite:
		c.Table = r.word(c.Table)
		c.Old, c.New = r.row(was.Table, c.Old), r.row(was.Table, c.New)
	}
	r.places[was.TableName()] = c.TableName()
	return c
}

func (r renamer) row(table string, row json.RawMessage) json.RawMessage {
	var columns map[string]json.RawMessage
	if json.Unmarshal(row, &columns) != nil {
		return row
	}
	renamed := map[string]json.RawMessage{}
	for name, value := range columns {
		renamed[r.word(name)], r.places[table+"."+name] = value, r.word(table)+"."+r.word(name)
	}
	text, _ := json.Marshal(renamed)
	return text
}
