package seal

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

const (
	// listenerWithin bounds the wait for a server that a start script has just put into the background.
	listenerWithin = 5 * time.Second
	// A server that a migration script has put into the background creates its tables first, and waits for the database.
	migratorWithin = time.Minute
	migratorRests  = 3 * time.Second
)

// awaitListener holds the first dial to a port during the start, and those that come meanwhile. Another process of the space
// may be about to listen there, and the testbed must not answer in its place. After the start it returns false.
func (s *Space) awaitListener(d *Dial) (starting bool) {
	if s.network.ready.Load() {
		return false
	}
	wait, _ := s.awaited.LoadOrStore(d.Port, new(sync.Once))
	wait.(*sync.Once).Do(func() { s.pollListener(d) }) // a client that waits may dial the next address of localhost
	return true
}

// pollListener returns when the port of a dial is open, the other processes rest, or the time is up.
func (s *Space) pollListener(d *Dial) {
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
		_, noted := s.listenerAt(d.Port) // that comes just before the kernel opens the port
		return noted && s.Accepts(ctx, d.Port) || idle >= looks && time.Since(worked) >= rests
	})
}
