package explore

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// stepSighting describes a step to another store.
func stepSighting(h *heldStep, s *step.Step) sighting {
	return sighting{
		raw: s, conn: h.conn, form: senderForm(s), text: h.step.SQL, writes: s.Writes, queues: s.Queues, neutral: s.Neutral,
		shape: s.Form,
	}
}

func stepEnding(o step.Outcome) step.Ending {
	failed, changed := o.Code != "" || !step.Reached(o.End), o.Wrote && !o.Perhaps
	return step.Ending{
		Rows: o.Found || o.Rows > 0 || changed, Changed: changed && !failed, Failed: failed,
		Open: o.After == durable.Open && step.Survives(o.End), Reverted: o.After == durable.Undone,
	}
}

// senderForm is equal for the steps that one place in the service sends: it has the names of keys, without their ids.
func senderForm(s *step.Step) string {
	name, keys, _ := strings.Cut(s.Keyed, " ")
	if name == "" {
		return string(s.Store) + " " + cmp.Or(s.Form, s.Text)
	}
	return string(s.Store) + " " + name + " " + httpwire.Form(keys, func(int) string { return "?" })
}

// learnKeys notes which keys a step touches, whatever the ids in them are.
func (s *Stage) learnKeys(form string, touched schedule.Footprint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, use := range touched.Uses {
		use.Rows = httpwire.Form(use.Rows, func(int) string { return "?" })
		if f := (schedule.Footprint{Uses: []schedule.Use{use}}); !s.touches[form].Includes(f) && len(s.touches) < mostForms {
			s.touches[form] = s.touches[form].Union(f)
		}
	}
}

func isCallForm(form string) bool { return strings.HasPrefix(form, string(schedule.HTTP)+" ") }

// mostForms bounds the forms that are kept: a key may have a random part that looks like a word.
const mostForms = 10_000

// noteTimeout notes a statement that may limit how long statements wait for locks.
func (s *Stage) noteTimeout(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiting = schedule.AddNew(s.limiting, statement.Form(text))
	s.timeouts.Store(true)
}

// forgetTimeoutsOf forgets such statements if only the idle service sends them.
func (s *Stage) forgetTimeoutsOf(idle map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiting = slices.DeleteFunc(s.limiting, func(form string) bool { return idle[form] })
	s.timeouts.Store(len(s.limiting) > 0)
}

// waitsForWork reports whether a step that waits in its store is one with which a job waits for work.
func (g *gate) waitsForWork(form string) (waits bool) {
	j := &g.stage.jobs
	j.locked(func() {
		if j.recording || g.owner() == Unowned || j.finding && (g.process != j.probed || j.answered) {
			j.blocking[form] = true
		}
		waits = j.blocking[form]
	})
	return waits
}
