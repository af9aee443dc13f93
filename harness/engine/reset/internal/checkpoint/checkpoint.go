// Package checkpoint brings a testbed back to an earlier state while the service runs. harness/engine/reset/README.md says
// how each store does that, and what stays.
package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Checkpoint is the state of a testbed at one moment. It does not have the memory of the service's processes.
type Checkpoint struct {
	bed      *testbed.Testbed
	unfollow func()
	jobs     func() // rewinds their counts

	mu     sync.Mutex // guards the following
	parts  []part
	lacks  []string
	undone []store.RowChange
	unseen bool  // a Rewind has undone rows that Preview does not list
	broken error // a store could not be added, or the checkpoint is closed
}

// part is the checkpoint of one store or folder.
type part struct {
	store.Checkpoint
	title string
}

// Take remembers the present state of a testbed, whose service must be at rest. A store that starts later is rewound
// to empty. The caller must Close the checkpoint before it takes another one of that testbed.
func Take(ctx context.Context, bed *testbed.Testbed) (*Checkpoint, error) {
	c := &Checkpoint{bed: bed, jobs: bed.Attached().Jobs.Checkpoint()}
	for _, folder := range bed.Folders() {
		if folder.Writable != "" {
			c.add(ctx, "the files of the service", capture.PlainFiles{In: folder, Drivers: drivers.All})
		}
	}
	c.unfollow = bed.Attached().Follow(ctx, c.addStore)
	c.mu.Lock()
	err := c.broken
	c.mu.Unlock()
	if err != nil {
		return nil, errors.Join(err, c.Close(ctx))
	}
	return c, nil
}

func (c *Checkpoint) addStore(ctx context.Context, n *store.Named) {
	title, rewinder := n.Driver.Title, store.As[store.Rewinder](n)
	if n.Driver.Service {
		title = n.Name
	}
	if c.bed.Target.Running() { // its stores are the user's
		rewinder = nil
	}
	c.add(ctx, title, rewinder)
}

// add takes the checkpoint of one part. rewinder may be nil.
func (c *Checkpoint) add(ctx context.Context, title string, rewinder store.Rewinder) {
	c.mu.Lock()
	defer c.mu.Unlock()
	saved, err := store.Checkpoint(nil), store.ErrCannotRewind
	if rewinder != nil {
		saved, err = rewinder.Checkpoint(ctx)
	}
	switch {
	case errors.Is(err, store.ErrCannotRewind):
		c.lacks = append(c.lacks, title)
	case err != nil:
		c.broken = errors.Join(c.broken, fmt.Errorf("take a checkpoint of %s: %w", title, err))
	default:
		c.parts = append(c.parts, part{saved, title})
	}
}

// Rewind goes back to the state. No work of the service may be under way. A capture.Recorder may show the rewind as
// changes, so read it once afterwards.
func (c *Checkpoint) Rewind(ctx context.Context) error {
	settling, cancel := context.WithTimeout(ctx, store.RewindPatience)
	defer cancel()
	if err := c.bed.Ledger.Settle(settling); err != nil {
		return fmt.Errorf("rewind: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.undone = nil; c.broken != nil {
		return c.broken
	}
	if c.bed.Provider != nil {
		c.bed.Provider.ForgetKeys()
	}
	for _, p := range c.parts {
		undone, err := p.Rewind(ctx)
		if err != nil {
			return fmt.Errorf("rewind %s: %w", p.title, err)
		}
		_, previews := p.Checkpoint.(store.Previewer)
		c.unseen = c.unseen || len(undone) > 0 && !previews
		c.undone = append(c.undone, undone...)
	}
	c.jobs()
	return nil
}

// Undone lists the rows and documents that the last Rewind has put back or removed.
func (c *Checkpoint) Undone() []store.RowChange {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.undone
}

// CanPreview reports whether each Rewind so far has undone only rows that Preview lists.
func (c *Checkpoint) CanPreview() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.unseen
}

// Preview lists the rows that Rewind would undo now in the stores that are a store.Previewer.
func (c *Checkpoint) Preview(ctx context.Context) (all []store.RowChange, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.parts {
		if previewer, ok := p.Checkpoint.(store.Previewer); ok {
			rows, err := previewer.Preview(ctx)
			if err != nil {
				return nil, fmt.Errorf("read %s: %w", p.title, err)
			}
			all = append(all, rows...)
		}
	}
	return all, nil
}

// Sequences reads those of all stores; see store.Numberer.
func (c *Checkpoint) Sequences(ctx context.Context) (map[string]store.Sequence, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := map[string]store.Sequence{}
	for _, p := range c.parts {
		if numberer, ok := p.Checkpoint.(store.Numberer); ok {
			sequences, err := numberer.Sequences(ctx)
			if err != nil {
				return nil, fmt.Errorf("read the sequences of %s: %w", p.title, err)
			}
			maps.Copy(all, sequences)
		}
	}
	return all, nil
}

// Lacks lists the stores that Rewind leaves alone, by their titles. A real service that is called has its name.
func (c *Checkpoint) Lacks() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(c.lacks)))
}

// Close leaves the testbed in its present state. c may be nil.
func (c *Checkpoint) Close(ctx context.Context) (err error) {
	if c == nil {
		return nil
	}
	c.unfollow()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.parts {
		err = errors.Join(err, p.Close(ctx))
	}
	c.parts, c.broken = nil, errors.New("rewind: the checkpoint is closed")
	return err
}
