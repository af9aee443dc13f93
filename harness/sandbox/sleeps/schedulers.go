package sleeps

import (
	"os"
	"slices"
	"strings"
)

// IsScheduled reports whether a timer is the job of a scheduler.
func (t Timer) IsScheduled() bool { return strings.HasPrefix(t.Site, "the scheduled job ") }

// Libraries names those that may run code at set times: in Node each that has set a long timer, and in Python each that
// the project imports. fired are those whose jobs count as timers, and others has the rest.
func (p *Preloads) Libraries() (fired, others []string) {
	fired = p.named("fires")
	return fired, slices.DeleteFunc(p.named("library"), func(name string) bool { return slices.Contains(fired, name) })
}

// ClockReaders lists the timers that have read the time when they were fired, in a runtime whose clock cannot be moved.
func (p *Preloads) ClockReaders() []string { return p.named("clock") }

func (p *Preloads) named(word string) []string {
	var log Log
	for _, e := range p.entries(0) {
		if e.word == word {
			log = append(log, e.Event)
		}
	}
	return log.Sites()
}

// HoldSchedules says whether the jobs of schedulers run only when they are fired. One that is due runs after the hold.
func (p *Preloads) HoldSchedules(hold bool) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if hold == p.holds {
		return nil
	}
	if p.holds = hold; hold {
		return os.WriteFile(p.path(holdFile), nil, 0o600)
	}
	return os.Remove(p.path(holdFile))
}
