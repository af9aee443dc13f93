package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// learn adds what a step touches to what requests are known to touch.
func (s *Stage) learn(f schedule.Footprint, text string) {
	f = f.AnyRows()
	s.mu.Lock()
	defer s.mu.Unlock()
	form := statement.Form(text)
	if known := s.touches[form]; text != "" && !known.Includes(f) {
		s.touches[form] = known.Union(f).Union(f.End())
	}
	if f.All && text != "" && !slices.ContainsFunc(s.opaque, func(other string) bool { return statement.Form(other) == form }) {
		s.opaque = append(s.opaque, schedule.OneLine(text))
	}
	if !s.seen.Includes(f) {
		s.seen, s.learned = s.seen.Union(f), true
	}
}

// revise notes that steps touch more than was known.
func (s *Stage) revise() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.learned = true
}

// foundNewAccess tells once whether requests touched something that none had touched before.
func (s *Stage) foundNewAccess() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	learned := s.learned
	s.learned = false
	return learned
}

// Opaque lists the statements of requests that may touch anything, as far as the database's catalog tells.
func (s *Stage) Opaque() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.opaque)
}

// TablesRead lists the tables whose rows some step has looked at, such as public.orders.
func TablesRead(s *Stage) (tables []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, use := range s.seen.Uses {
		if use.As&(schedule.Sees|schedule.Orders) != 0 {
			tables = schedule.AddNew(tables, use.Of)
		}
	}
	return tables
}

// sharedPart leaves out of a footprint what no request notices, as far as their statements are known.
func (s *Stage) sharedPart(f schedule.Footprint) schedule.Footprint {
	s.mu.Lock()
	defer s.mu.Unlock()
	return f.SharedWith(s.seen)
}

// withWholeFootprint adds to a step what sharedPart has left out.
func (s *Stage) withWholeFootprint(step schedule.Step) schedule.Step {
	s.mu.Lock()
	defer s.mu.Unlock()
	step.Footprint = step.Footprint.Union(s.touches[statement.Form(step.SQL)])
	return step
}

// WithValues returns a held step whose Params are all that it asks. They may hold secrets, so it must not be saved.
func WithValues(run Run, s schedule.Step) schedule.Step {
	r, isLive := run.(*scheduleRun)
	if !isLive {
		return s
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	h, err := r.find(s)
	if err != nil {
		return s
	}
	s.Params = []string{h.asks}
	if raw, isStep := h.raw.(*step.Step); isStep && raw.Interpreted == nil && raw.Params != nil {
		s.Params = append(s.Params, raw.Params()...)
	}
	return s
}
