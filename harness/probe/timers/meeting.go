package timers

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/timer"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// meeting holds a write of a timer until another process sends the same. Both have then read the same data, as they
// do now and then in production.
type meeting struct {
	patience time.Duration // for the other process

	mu     sync.Mutex
	writes []*write          // in the order of their first use
	texts  map[string]string // of all steps, by their form
}

// write is what a meeting knows of the steps of one form.
type write struct {
	form, text string
	last       time.Time     // when one was sent
	held       string        // the process that waits with one; "" for none
	met        chan struct{} // ends that wait
	alone      bool          // a process has waited in vain, so none waits again
	writers    []string      // the processes that have changed something with it
}

// arrive notes a write of a process. It returns what to wait for, or nil.
func (m *meeting) arrive(process string, s *step.Step) (w *write, met <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	w = m.find(s)
	if w == nil {
		w = &write{form: s.Form, text: s.Text}
		m.writes = append(m.writes, w)
	}
	beginsTick := time.Since(w.last) > m.patience
	w.last = time.Now()
	switch {
	case w.held == process:
	case w.held != "":
		w.release()
	case beginsTick && !w.alone:
		w.held = process
		w.met = make(chan struct{})
	}
	return w, w.met
}

func (w *write) release() {
	close(w.met)
	w.held = ""
	w.met = nil
}

func (m *meeting) giveUp(w *write, met <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w.met == met {
		w.alone = true
		w.release()
	}
}

func (m *meeting) find(s *step.Step) *write {
	for _, w := range m.writes {
		if w.form == s.Form {
			return w
		}
	}
	return nil
}

// shared lists the writes that have succeeded in more than one process.
func (m *meeting) shared() (list []timer.Write) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, w := range m.writes {
		if len(w.writers) > 1 {
			list = append(list, timer.Write{Text: w.text, Processes: slices.Sorted(slices.Values(w.writers))})
		}
	}
	return list
}

func (m *meeting) hear(ctx context.Context, s *step.Step) {
	if s.Analyse(ctx); s.Setup || s.Neutral || s.Wait.ForWork {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.texts == nil {
		m.texts = map[string]string{}
	}
	m.texts[s.Form] = s.Text
}

// steps lists one step of each form that a timer has sent.
func (m *meeting) steps() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Values(m.texts))
}

// listener is the step.Controller of a process that meets no other.
type listener struct{ *meeting }

func (l listener) Decide(ctx context.Context, s *step.Step) wire.Action {
	l.hear(ctx, s)
	return wire.Action{}
}

func (listener) Ended(*step.Step, step.Outcome) {}

// member is a meeting as the step.Controller of one process.
type member struct {
	*meeting
	process string
}

func (m member) Decide(ctx context.Context, s *step.Step) wire.Action {
	m.hear(ctx, s)
	if !isWrite(s) {
		return wire.Action{}
	}
	w, met := m.arrive(m.process, s)
	if met == nil {
		return wire.Action{}
	}
	select {
	case <-met:
	case <-ctx.Done():
	case <-time.After(m.patience):
	}
	m.giveUp(w, met)
	return wire.Action{}
}

func (m member) Ended(s *step.Step, o step.Outcome) {
	if !isWrite(s) || !o.Wrote {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if w := m.find(s); w != nil && !slices.Contains(w.writers, m.process) {
		w.writers = append(w.writers, m.process)
	}
}

func isWrite(s *step.Step) bool { return s.Writes && !s.Setup && !s.Neutral && !s.Wait.ForWork }
