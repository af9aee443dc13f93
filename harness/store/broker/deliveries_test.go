package broker

import (
	"context"
	"errors"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAMessageComesAgainOnlyIfItWasPublished(t *testing.T) {
	for want, failure := range map[int]error{2: nil, 1: errors.New("the process has ended")} {
		var b Deliveries
		b.Offer = func(context.Context, *Delivery) error {
			b.Revoke(1)
			return failure
		}
		if _, err := b.Deliver(t.Context(), 1, store.Message{}); !errors.Is(err, failure) {
			t.Fatal(err)
		}
		b.Offer = func(_ context.Context, d *Delivery) error {
			if d.Settle(store.Acknowledged, ""); d.Count != want {
				t.Errorf("after the error %v comes delivery %d, want %d", failure, d.Count, want)
			}
			return nil
		}
		if _, err := b.Deliver(t.Context(), 1, store.Message{}); err != nil {
			t.Fatal(err)
		}
	}
}
