package pool

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Recording has a testbed that is lent before any route is known. The routes can get it afterwards, by a reload.
type Recording struct {
	lease *Lease
	start *testbed.RecordingStart // nil if no route can get it
}

// OpenRecording opens a new testbed, whose logs go to the Dir of its options. The caller must call HandOn or Close.
func (p *Pool) OpenRecording(ctx context.Context, o testbed.Options) (*Recording, error) {
	folder, err := tempdir.New("idemstorm-testbed-")
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	p.lent++
	p.mu.Unlock()
	l := &Lease{pool: p.For(nil), dir: o.Dir, Shared: true, saved: map[string]int64{}}
	o.Dir = folder.Path
	o.Postgres = p.postgres
	o.Lazy = true
	l.bed = &bed{options: o, folder: folder, state: Working}
	l.Testbed, err = testbed.Open(ctx, o)
	l.bed.Testbed = l.Testbed
	if err != nil {
		return nil, errors.Join(l.Moved(err), l.End(ctx, Spoilt))
	}
	return &Recording{lease: l}, nil
}

// Testbed is valid until HandOn or Close.
func (r *Recording) Testbed() *testbed.Testbed { return r.lease.Testbed }

// SaveLogs writes what the service has logged so far. Only the first call does.
func (r *Recording) SaveLogs() error { return r.lease.SaveLogs() }

// ExpectRoutes comes before the first request. It reports whether routes may get the testbed afterwards.
func (r *Recording) ExpectRoutes(ctx context.Context) bool {
	r.start, _ = testbed.BeforeRecording(ctx, r.Testbed()) // without it, the first route opens a testbed of its own
	return r.start != nil
}

// HandOn makes the testbed an idle one of the pool. It closes one that can take no recorded state.
func (r *Recording) HandOn(ctx context.Context) error {
	if r.start == nil {
		return r.Close(ctx)
	}
	reloader, unfit := r.start.Reloader(ctx)
	if unfit != nil {
		return r.Close(ctx)
	}
	r.lease.bed.reloader = reloader
	return r.lease.End(ctx, Changed)
}

// Close stops the testbed.
func (r *Recording) Close(ctx context.Context) error { return r.lease.End(ctx, Spoilt) }
