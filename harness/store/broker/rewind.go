package broker

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Checkpoint makes the checkpoint of a broker. A rewind forgets the test's messages that would come again, and calls
// the driver's own, which must not run before all deliveries of the test have ended.
func Checkpoint(d *Deliveries, p *Published, rewind func(context.Context) error) store.Checkpoint {
	return store.RewindFunc(func(ctx context.Context) error {
		if err := AwaitSettled(ctx, func() (bool, error) { return d.forget(), nil }); err != nil {
			return err
		}
		p.retries.Forget()
		return rewind(ctx)
	})
}

// AwaitSettled is store.AwaitRest for deliveries.
func AwaitSettled(ctx context.Context, settled func() (bool, error)) error {
	return store.AwaitRest(ctx, "a message without acknowledging it", settled)
}

// forget drops the kept messages, and reports whether no delivery is open.
func (b *Deliveries) forget() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kept = nil
	return len(b.open) == 0
}
