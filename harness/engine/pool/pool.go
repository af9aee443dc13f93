// Package pool lends testbeds to the probes of one test, so that the service starts only once. The
// probes use a testbed in turn, each with keys of its own. One that a probe has left in doubt gets its data again.
package pool

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Applies reports whether probes can share the testbeds of a target. They cannot if a scenario sets how the service
// starts, if its evidence is of all requests together, or if each request uses up something that the seed has made.
func Applies(t target.Target) bool {
	usesUp := slices.ContainsFunc(t.AllEndpoints(), func(e target.Endpoint) bool { return e.UsesPosition() })
	ofAll := t.Evidence.By == target.ByOperation || t.Evidence.Metrics != ""
	return !t.Running() && len(t.Start.Options) == 0 && !ofAll && !usesUp
}

// Pool lends testbeds that begin with the same data. Its methods are safe for concurrent use.
type Pool struct {
	*stock
	route *route
	turn  *turn // see ForTurn
}

// stock holds the testbeds that no probe is using.
type stock struct {
	postgres *testbed.Postgres
	tell     func(line string) // may be nil

	mu       sync.Mutex // guards the following, and the routes
	most     int        // see Limit
	idle     []*bed     // the one that has rested longest first
	lent     int
	reloads  reloads
	failures []string // of reloads, that were told
}

// route is what the probes of one route have in common.
type route struct {
	recorded *userdata.State  // with which each testbed begins; nil for the data of its target file
	isView   bool             // see For
	checked  *target.Target   // of the first testbed that it has asked for
	ordered  *testbed.Options // of the last one for the explorer; nil for none
	misled   bool             // by a reload, so it gets no further one
}

// New returns an empty pool. Its testbeds have their databases on a server, unless they need one of their own. tell
// shows why a service must start again, and may be nil.
func New(postgres *testbed.Postgres, tell func(line string)) *Pool {
	return &Pool{stock: &stock{postgres: postgres, tell: tell, most: 1}, route: &route{}, turn: &turn{}}
}

// For returns the view of one route, whose recorded state may be nil. All views share the testbeds and their limit.
func (p *Pool) For(recorded *userdata.State) *Pool {
	return &Pool{stock: p.stock, route: &route{recorded: recorded, isView: true}, turn: &turn{}}
}

// One returns the pool of a single command.
func One(postgres *testbed.Postgres) *Pool { return New(postgres, nil) }

// Another returns an empty pool for the same kind of testbeds.
func (p *Pool) Another() *Pool { return One(p.postgres).For(p.route.recorded) }

// Postgres is the server that the testbeds share.
func (p *Pool) Postgres() *testbed.Postgres { return p.postgres }

// Limit says how many testbeds are open at a time, unless all are lent. It only ever raises that number.
func (p *Pool) Limit(most int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.most = max(p.most, most)
}

// bed is a testbed with its past.
type bed struct {
	*testbed.Testbed
	options    testbed.Options
	folder     *tempdir.Folder // has the logs; nil if they go straight to the folder of its only probe
	state      State
	struck     bool     // by faults, at any time
	justStruck bool     // by those of its last probe. Any other probe has made its connections work first
	plans      []uint64 // the seeds of the traffic that it has had

	user *Pool     // that had it last
	left time.Time // by that user

	reloader *testbed.Reloader // nil if it can take no other data
	reloaded bool              // since the start of one of its processes
	unproved bool              // see prove
}

// Needs is what a probe needs of a testbed.
type Needs struct {
	// Options open a new one. Their Dir gets what the service logs during the lease.
	testbed.Options
	// New refuses one that was used.
	New bool
	// Own asks for a new one with exactly these options, which no other probe gets afterwards.
	Own bool

	// AfterTraffic also takes an explored one that has had traffic, for a probe that makes its own reference.
	AfterTraffic bool

	// FirstAlone asks only for the first server. The probe starts the others itself.
	FirstAlone bool

	// Replays says that the probe compares its first request with a recording, which proves a reload.
	Replays bool

	plan        uint64 // see Serve
	staysLoaded bool   // no later probe needs its first data
	faultless   bool   // it is traffic without faults
}

// fits reports whether a probe can use the testbed. The explorer gets none with the rows of traffic.
// Its own gives companions paths that the faults of a scenario would strike.
func (b *bed) fits(n Needs) bool {
	switch {
	case n.New, n.Own, slices.Contains(b.plans, n.plan), !n.FirstAlone && len(b.Replicas) < cmp.Or(n.Replicas, n.Target.Start.Replicas):
		return false
	case len(n.Target.Seed.Command) > 0 && b.options.Population.Users < n.Population.Users:
		return false
	case n.Ordered:
		return b.options.Ordered && (len(b.plans) == 0 || n.AfterTraffic)
	}
	return !b.options.Ordered || n.faultless || len(b.Companions) == 0
}

// optionsFor are those of a new testbed. One that traffic may hand on to the explorer must suit both.
func (p *Pool) optionsFor(n Needs) testbed.Options {
	p.mu.Lock()
	defer p.mu.Unlock()
	ordered := p.route.ordered
	if n.faultless && ordered != nil && len(n.Target.Seed.Command) == 0 {
		return *ordered
	}
	return n.Options
}

// runs reports whether all processes of the service are there, apart from the twins that a replay has retired.
func (b *bed) runs() bool {
	isGone := func(r *target.Replica) bool { return !r.Running() && !isRetired(r) }
	return !slices.ContainsFunc(slices.Concat(b.Replicas, b.Companions), isGone)
}

func isRetired(r *target.Replica) bool { return target.IsTwin(r) && r.HeldDown() }

// recallTwins starts those again for the next probe.
func (b *bed) recallTwins(ctx context.Context) error {
	for _, r := range b.Companions {
		if !isRetired(r) {
			continue
		}
		r.KeepDown(false)
		if err := r.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (b *bed) processes() (all []*process.Process) {
	for _, r := range slices.Concat(b.Replicas, b.Companions) {
		all = append(all, r.Process())
	}
	return all
}

func (b *bed) close(ctx context.Context) error { return errors.Join(b.Close(ctx), b.folder.Remove()) }

// Borrow lends a testbed, and opens one if none fits. The caller must End the lease.
func (p *Pool) Borrow(ctx context.Context, n Needs) (*Lease, error) {
	l := &Lease{pool: p, dir: n.Dir, Shared: !n.Own}
	if b, as := p.take(n); b != nil {
		if p.prepare(ctx, b, as, n) {
			l.reuse(b)
			return l, nil
		}
		if err := errors.Join(b.close(ctx), ctx.Err()); err != nil {
			return nil, errors.Join(err, l.End(ctx, Spoilt))
		}
	}
	if err := errors.Join(p.makeRoom(ctx), l.open(ctx, n)); err != nil {
		return nil, errors.Join(l.Moved(err), l.End(ctx, Spoilt))
	}
	return l, nil
}

// take counts a lease, and takes an idle testbed for it if one fits. as is the target for which it must be reloaded;
// nil if it has the data of the route.
func (p *Pool) take(n Needs) (b *bed, as *target.Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lent++
	if p.route.checked == nil && !n.Own {
		p.route.checked = &n.Target
	}
	if n.Ordered && !n.Own {
		p.route.ordered = &n.Options
	}
	i := slices.IndexFunc(p.idle, func(b *bed) bool {
		hasData := b.user.route == p.route && b.state != Changed
		return hasData && (!b.reloaded || p.takesReloaded(n)) && b.fits(n) && b.runs()
	})
	if i < 0 {
		i, as = p.findToReload(n)
	}
	if i < 0 {
		return nil, nil
	}
	b = p.idle[i]
	p.idle = slices.Delete(p.idle, i, i+1)
	return b, as
}

// put ends a lease. b is nil if its testbed is closed.
func (p *Pool) put(b *bed) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lent--
	if b != nil {
		b.user, b.left = p, time.Now()
		p.idle = append(p.idle, b)
	}
}

// makeRoom closes the idle testbeds beyond the limit.
func (p *Pool) makeRoom(ctx context.Context) error {
	return p.closeIdle(ctx, func(_ *bed, open int) bool { return open > p.most })
}

// Shrink lowers the limit, and closes the testbeds that have rested longest until at most that many are idle.
func (p *Pool) Shrink(ctx context.Context, most int) error {
	p.mu.Lock()
	p.most = min(p.most, most)
	p.mu.Unlock()
	return p.closeIdle(ctx, func(_ *bed, open int) bool { return open-p.lent > most })
}

// Empty closes the testbeds that no probe has. A view closes only those that it has used.
func (p *Pool) Empty(ctx context.Context) error {
	return p.closeIdle(ctx, func(b *bed, _ int) bool { return !p.route.isView || b.user.route == p.route })
}

// closeIdle asks for each idle testbed whether it closes, with mu held and the number of those that are left.
func (p *Pool) closeIdle(ctx context.Context, closes func(b *bed, open int) bool) error {
	p.mu.Lock()
	var beds, kept []*bed
	for _, b := range p.idle {
		if closes(b, len(p.idle)+p.lent-len(beds)) {
			beds = append(beds, b)
		} else {
			kept = append(kept, b)
		}
	}
	p.idle = kept
	p.mu.Unlock()
	errs := make([]error, len(beds))
	var closing sync.WaitGroup
	for i, b := range beds {
		closing.Go(func() { errs[i] = b.close(ctx) })
	}
	closing.Wait()
	return errors.Join(errs...)
}
