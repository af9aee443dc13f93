package explore

import (
	"cmp"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A request that loses a race is sent again after the schedule. No step of that retry is held, so the schedule does not
// have it. This file notes its writes, since they may be the ones that do the harm.

// writeLog has the writes of one process while WritesOf runs.
type writeLog struct {
	mu    sync.Mutex
	texts []string
}

// WritesOf lists the steps by which a process changes something while send runs, such as "INSERT INTO orders …". It
// lists equal steps once. Only one call at a time may watch a process.
func WritesOf(p *Process, send func()) []string {
	log := new(writeLog)
	p.writes.Store(log)
	send()
	p.writes.Store(nil)
	log.mu.Lock()
	defer log.mu.Unlock()
	return log.texts
}

// note does nothing for a nil log.
func (l *writeLog) note(s *step.Step, o step.Outcome) {
	wroteObject := s.Object != "" && s.Writes && o.Code == "" && !o.None && !o.Duplicate
	if l == nil || !wroteObject && (!o.Wrote || o.Perhaps) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.texts = schedule.AddNew(l.texts, schedule.OneLine(cmp.Or(s.Text, s.Brief)))
}
