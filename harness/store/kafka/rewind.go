package kafka

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
)

// Checkpoint implements store.Rewinder. Offsets go on, since consumers remember them. Later records become gaps.
func (s *server) Checkpoint(context.Context) (store.Checkpoint, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := map[*partition]int{}
	for _, t := range s.topics {
		for _, p := range t.partitions {
			kept[p] = len(p.published)
		}
	}
	return broker.Checkpoint(&s.Deliveries, &s.Published, func(ctx context.Context) error {
		return store.AwaitRest(ctx, store.OpenTransaction, func() (bool, error) { return s.hideAfter(kept) })
	}), nil
}

// hideAfter hides all but the first records of the service in each partition, unless a transaction is open.
func (s *server) hideAfter(kept map[*partition]int) (done bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.paths {
		if len(p.sessions) == 0 {
			err = p.evict()
		}
		if err != nil || len(p.transactions) > 0 {
			return false, err
		}
	}
	for _, t := range s.topics {
		for _, p := range t.partitions {
			for _, offset := range p.published[kept[p]:] {
				p.ofTest[offset] = true
			}
			p.published = p.published[:kept[p]]
		}
	}
	return true, nil
}
