package target

import (
	"slices"
	"sync"
	"sync/atomic"
)

// learned is what the first start of a service shows. All copies of a target share it.
type learned struct {
	habits     sync.Map    // see Habits
	stripe     atomic.Bool // see NoteCalls
	otherCalls atomic.Bool // to that Stripe than those under once, so that its line changes how they are judged

	mu    sync.Mutex
	addrs []string // of downloads
}

// MayDownload says whether a sealed service may reach unknown hosts until it is ready.
func (t Target) MayDownload() bool { return t.Start.Downloads == nil || *t.Start.Downloads }

// AsksForDownloads says whether the file itself allows them. Only then they pass where they cannot be told from calls.
func (t Target) AsksForDownloads() bool { return t.Start.Downloads != nil && *t.Start.Downloads }

// NoteDownload is for the harness itself. It adds a host:port to Downloads.
func (t Target) NoteDownload(addr string) {
	if d := t.learned; d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		if at, known := slices.BinarySearch(d.addrs, addr); !known {
			d.addrs = slices.Insert(d.addrs, at, addr)
		}
	}
}

// Downloads are the addresses outside the sealed network that the service has reached before it was ready.
func (t Target) Downloads() []string {
	if t.learned == nil {
		return nil
	}
	t.learned.mu.Lock()
	defer t.learned.mu.Unlock()
	return slices.Clone(t.learned.addrs)
}

// Habits is for the harness itself. The internal package habit gives it a type.
func (t Target) Habits() *sync.Map {
	if t.learned == nil {
		return &sync.Map{}
	}
	return &t.learned.habits
}
