package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// Reloader gives a running testbed the data and the target of another route.
type Reloader struct {
	bed   *Testbed
	first *userdata.State
	// opened has the files, the simulated services and the brokers as the start has left them. These checkpoints hold
	// nothing open.
	opened  []store.Checkpoint
	brokers []*store.Named // no state has their messages
	stores  []*store.Named // those that the start has shown
}

// NewReloader is for a testbed that has had no request yet. Without a recorded state, it reads all data.
func NewReloader(ctx context.Context, b *Testbed) (_ *Reloader, err error) {
	l := &Reloader{bed: b, first: b.options.recorded, stores: b.attached.All()}
	for _, n := range b.attached.All() {
		if store.As[store.Broker](n) != nil && store.As[store.Rewinder](n) != nil && l.cannotReload(n) {
			l.brokers = append(l.brokers, n)
		}
	}
	if !b.Target.MayRewind() || b.Target.Consumes() || slices.ContainsFunc(b.attached.All(), l.cannotReload) {
		return nil, store.ErrCannotRewind
	}
	if l.first == nil {
		l.first, err = b.State(ctx)
	}
	if err != nil {
		return nil, err
	}
	for _, n := range l.brokers {
		point, err := store.As[store.Rewinder](n).Checkpoint(ctx)
		if err != nil {
			return nil, err
		}
		l.opened = append(l.opened, point)
	}
	var parts []store.Rewinder
	for _, files := range b.plainFiles() {
		parts = append(parts, files)
	}
	for _, n := range b.attached.All() {
		if rewinder := store.As[store.Rewinder](n); n.Driver.Service && rewinder != nil {
			parts = append(parts, rewinder)
		}
	}
	for _, part := range parts {
		point, err := part.Checkpoint(ctx)
		if err == nil {
			l.opened = append(l.opened, point)
		} else if !errors.Is(err, store.ErrCannotRewind) { // a new testbed would call the same real service
			return nil, err
		}
	}
	b.bound.Store(new(b.Target))
	return l, nil
}

// served is Target for what answers the processes at any time, also while a Reloader replaces that field.
func (b *Testbed) served() target.Target { return *cmp.Or(b.bound.Load(), &b.Target) }

func (l *Reloader) cannotReload(n *store.Named) bool {
	return !n.Driver.Service && n.Name != keyStore && store.As[store.Reloader](n) == nil && !slices.Contains(l.brokers, n)
}

// Usable is false if the service has done something that the next route must see for itself, such as to dial a store
// that the first data lack. It is also false if a worker could take a job of the next state unseen. l may be nil.
func (l *Reloader) Usable() bool {
	if l == nil {
		return false
	}
	b := l.bed
	isMissing := func(f target.Found) bool { return !target.IsInPlace(b.Target, f) }
	isLate := func(n *store.Named) bool { return !n.Driver.Service && !slices.Contains(l.stores, n) }
	return !slices.ContainsFunc(b.Target.FoundStores(), isMissing) && !slices.ContainsFunc(b.attached.All(), isLate) &&
		b.guard.ViewError() == "" && b.attached.Jobs.Losing() == "" &&
		!slices.ContainsFunc(b.attached.All(), l.cannotReload)
}

// Reload takes a target of the same service, and its recorded state; nil is the data of the start. The service must be at
// rest, and the testbed without a checkpoint. After an error, it can only be closed.
func (l *Reloader) Reload(ctx context.Context, t target.Target, recorded *userdata.State) error {
	b, next := l.bed, cmp.Or(recorded, l.first)
	hasSchema := l.first.NeedsSchema && len(l.brokers) > 0 // its command has run here, and the brokers keep their queues
	if next.NeedsSchema && !hasSchema || next.NeedsReset {
		return store.ErrCannotRewind
	}
	settling, cancel := context.WithTimeout(ctx, store.RewindPatience)
	defer cancel()
	if err := b.Ledger.Settle(settling); err != nil {
		return err
	}
	b.bind(t)
	for _, point := range l.opened {
		if _, err := point.Rewind(ctx); err != nil {
			return err
		}
	}
	for name, files := range b.plainFiles() {
		if err := files.Exchange(l.first.Folders[name], next.Folders[name]); err != nil {
			return fmt.Errorf("load the files: %w", err)
		}
	}
	return l.loadStores(ctx, next, recorded != nil)
}

var errJobs = errors.New("the state has jobs, which a running worker would do")

// inheritJobs postpones those of a recorded state, as before a start. isUnseen reports whether no worker can have got one.
func (b *Testbed) inheritJobs(ctx context.Context, isRecorded bool, isUnseen func() bool) error {
	unfinished, err := joblib.Unfinished(ctx, b.attached.Jobs)
	var cleared []string
	if err == nil && isRecorded {
		cleared, err = b.attached.Jobs.Inherit(ctx)
	}
	if err == nil && unfinished > 0 && (!isRecorded || len(cleared) > 0 || !isUnseen()) {
		return errJobs
	}
	return err
}

// exchanged counts the bytes between the processes and a store.
func (b *Testbed) exchanged(with *store.Named) (n int64) {
	for _, r := range b.attached.Routes() {
		if link := r.Link(); link != nil && r.To == with {
			n += link.Stats().BytesUp + link.Stats().BytesDown
		}
	}
	return n
}

// bind drops what the testbed knows of the last route.
func (b *Testbed) bind(t target.Target) {
	habit.PassPort(b.Target, t)
	habit.Share[mailbox.Clients](b.Target, t) // the mail server keeps writing there
	t.Redactor().Add(b.Secrets()...)
	t.Redactor().Learn([]string{b.Database.DSN, b.addresses.Database})
	b.bound.Store(&t)
	b.Target, b.Embedded = t, nil
	b.setup = setup{}
	b.consumers.stuck.Store(0)
	b.trackJobs()
	b.statements.ready()
	httpwire.Forget(&b.Ledger)
	if b.Provider != nil {
		b.Provider.ForgetKeys()
	}
}

func (l *Reloader) loadStores(ctx context.Context, state *userdata.State, isRecorded bool) error {
	first, err := l.byStore(ctx, l.first)
	if err != nil {
		return err
	}
	next, err := l.byStore(ctx, state)
	if err != nil {
		return err
	}
	before := map[*store.Named]int64{}
	for _, n := range l.bed.attached.All() {
		before[n] = l.bed.exchanged(n)
		switch reloader := store.As[store.Reloader](n); {
		case reloader != nil:
			err = reloader.Reload(ctx, first[n], next[n])
		case l.cannotReload(n):
			err = store.ErrCannotRewind
		case next[n] != nil: // a simulation takes its objects at any time
			err = store.As[store.Restorer](n).Restore(ctx, next[n])
		}
		if err != nil {
			return fmt.Errorf("load the state of %s: %w", n.Name, err)
		}
	}
	return l.bed.inheritJobs(ctx, isRecorded, func() bool {
		hasTalked := func(n *store.Named) bool { return l.bed.exchanged(n) != before[n] }
		return len(l.bed.attached.Unordered()) == 0 && !slices.ContainsFunc(l.bed.attached.All(), hasTalked)
	})
}

func (l *Reloader) byStore(ctx context.Context, state *userdata.State) (map[*store.Named]store.State, error) {
	states := map[*store.Named]store.State{}
	for _, saved := range state.Stores {
		to, err := l.bed.storeOfState(ctx, saved)
		if err != nil {
			return nil, err
		}
		states[to] = saved.State
	}
	return states, nil
}
