package seal

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
)

const (
	// listenerWithin bounds the wait for a server that a start script has just put into the background.
	listenerWithin = 5 * time.Second
	// A server that a migration script has put into the background creates its tables first, and waits for the database.
	migratorWithin = time.Minute
	migratorRests  = 3 * time.Second
)

// awaitListener holds the first dial to a port during the start, for as long as other processes of the space are at work.
// One of them may be about to listen there, and the testbed must not answer in its place. It reports whether it has waited.
func (s *Space) awaitListener(d *Dial) (waited bool) {
	if _, again := s.awaited.LoadOrStore(d.Port, true); again || s.network.ready.Load() {
		return false
	}
	group := int(s.group.Load())
	within, rests := listenerWithin, time.Duration(0)
	if s.who.Role == Command && hasBackground(group, d.caller.pid()) {
		within, rests = migratorWithin, migratorRests
	}
	ctx, cancel := context.WithTimeout(d.Context(), within)
	defer cancel()
	const looks = 4 // a process at work also sleeps now and then
	idle, worked := 0, time.Now()
	_ = process.Poll(ctx, nil, func() bool { // after the time, the testbed answers
		if idle++; isBusy(group, d.caller.pid()) {
			idle, worked = 0, time.Now()
		}
		_, listens := s.listenerAt(d.Port)
		return listens || idle >= looks && time.Since(worked) >= rests
	})
	return true
}
