package testbed

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// copies are the databases that commands of target files have filled, for later testbeds.
type copies struct {
	secret string // {{secret}} of all these testbeds: a command may have stored it, or signed tokens with it
	data   *userdata.Copies

	mu     sync.Mutex
	byName map[string]*keptCopy
}

// keptCopy is the result of the same commands in any testbed.
type keptCopy struct {
	turn     chan struct{} // holds a value while a testbed makes or reads the copy
	image    *image        // nil before the commands have run
	accounts target.Accounts
	made     time.Time
	refused  error // why the commands must run in each testbed
}

type copiesKey struct{}

// WithCopies returns a context in which testbeds share their work: schema.command and seed.command run for the first
// one, and the others get a copy of its database and its files. The files of the target must not change meanwhile.
//
// The context is an io.Closer, which removes the copied files. Otherwise they are removed just after the program ends.
func WithCopies(ctx context.Context) context.Context {
	ctx, remove := view.WithBases(ctx)
	shared := &copies{secret: newSecret(), data: userdata.NewCopies(), byName: map[string]*keptCopy{}}
	return closable{context.WithValue(ctx, copiesKey{}, shared), remove}
}

type closable struct {
	context.Context
	close func() error
}

func (c closable) Close() error { return c.close() }

func newSecret() string {
	secret := make([]byte, 16)
	_, _ = rand.Read(secret) // never fails
	return hex.EncodeToString(secret)
}

// copiesFor is nil if the testbed must run its commands itself. Those of the bundled server are faster than a copy.
func (b *Testbed) copiesFor(ctx context.Context) *copies {
	c, _ := ctx.Value(copiesKey{}).(*copies)
	if t := b.Target; t.Running() || t.PathArgument() == "" || t.Schema.EachTime {
		return nil
	}
	return c
}

func (c *copies) find(name string) *keptCopy {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byName[name] == nil {
		c.byName[name] = &keptCopy{turn: make(chan struct{}, 1)}
	}
	return c.byName[name]
}

// filling is a way to fill an empty database.
type filling struct {
	name  string        // the same for all that give the same result for a target
	lasts time.Duration // how long its result is of use; 0 is for ever
	run   func(context.Context) (target.Accounts, error)
}

// fill runs a filling, or copies the database of a testbed that has run it.
func (b *Testbed) fill(ctx context.Context, f filling) (target.Accounts, error) {
	c, t := b.copiesFor(ctx), b.Target
	if c == nil {
		return f.run(ctx)
	}
	k := c.find(fmt.Sprintf("%q", []string{t.WorkDir(), t.Digest(), f.name}))
	select {
	case k.turn <- struct{}{}:
	case <-ctx.Done():
		return target.Accounts{}, ctx.Err()
	}
	stale := f.lasts > 0 && time.Since(k.made) > f.lasts
	if k.refused == nil && (k.image == nil || stale) {
		defer func() { <-k.turn }()
		began, before := time.Now(), b.attached.All()
		accounts, err := f.run(ctx)
		if err == nil {
			k.accounts, k.made = accounts, time.Now()
			if k.image, k.refused = b.takeImage(ctx, before, accounts); k.refused == nil {
				err = b.view.Keep(b.databaseCopiers(ctx))
				b.omitFromOpen(began)
			}
		}
		return accounts, err
	}
	kept := *k
	<-k.turn
	if kept.refused == nil {
		if kept.refused = b.restoreImage(ctx, kept.image); kept.refused == nil || kept.image.server {
			return kept.accounts, kept.refused
		}
	}
	return f.run(process.WithRemark(ctx, fmt.Sprintf("which runs again because %v", kept.refused)))
}
