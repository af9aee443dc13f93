package explore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Workers play the shares of a search.
type Workers interface {
	// Count is the number of workers that can play now.
	Count() int
	// Send gives them shares.
	Send(ctx context.Context, shares []Share) error
	// Next waits for a part. Those of shares that were dropped may still come.
	Next(ctx context.Context) (Part, error)
	// Drop takes back the shares that no worker has begun.
	Drop(ctx context.Context) error
}

// SearchWith is Search on several machines.
func SearchWith(ctx context.Context, workers Workers, o Options) (schedule.Result, error) {
	s := newSearch(o)
	s.workers = workers
	return s.run(ctx)
}

const (
	longShare  = 2 * time.Second
	quickShare = 200 * time.Millisecond // while there are not enough shares for all workers
)

// runOnWorkers is all on several machines.
func (s *search) runOnWorkers(ctx context.Context, with strategy, within time.Duration) (done bool, err error) {
	before := s.result
	before.Outcomes, before.Unseen = slices.Clone(before.Outcomes), slices.Clone(before.Unseen)
	left, sizes, beyond := with.rest(1), map[int]int{}, 0 // what to hand out, the sizes of the shares that the workers have, and schedules beyond the bound
	defer func() {
		if b, bounds := with.(*bounded); bounds {
			b.from, b.beyond = b.limit+1, beyond
			for _, size := range sizes {
				b.beyond += size
			}
		}
		if len(sizes) > 0 {
			err = errors.Join(err, s.workers.Drop(context.WithoutCancel(ctx)))
		}
	}()
	for len(left)+len(sizes) > 0 {
		if err := s.sendShares(ctx, left, sizes); err != nil {
			return false, err
		}
		part, err := s.workers.Next(ctx)
		if err != nil {
			return false, err
		}
		if !s.answered { // before that, the workers started their servers
			s.began, s.answered = time.Now().Add(-part.Result.Took), true
		}
		if _, ours := sizes[part.Number]; !ours {
			left = nil
			continue
		}
		delete(sizes, part.Number)
		if part.Learned { // what was played with less knowledge may have left out too much
			s.known, s.learned = s.known.union(part.Known), true
			s.result, s.found, beyond = before, nil, 0
			clear(sizes)
			with.restart()
			left = with.rest(1)
			continue
		}
		s.result.Add(part.Result)
		if found := s.result.Schedule; found != nil {
			s.found = &Trace{Outcome: found.Outcome}
		}
		left, beyond = part.Rest, beyond+part.Beyond
		if s.opts.Progress != nil {
			s.opts.Progress(Progress{s.result.Schedules, s.result.Redundant, s.result.Violating, with.bound()})
		}
		if s.over() {
			return true, nil
		}
		if len(left)+len(sizes) > 0 && s.atLimit(within) {
			for _, share := range left {
				beyond += share.size()
			}
			return false, nil
		}
	}
	return true, nil
}

// sendShares gives shares to the workers. If there are too few for all of them, each comes back soon, split.
func (s *search) sendShares(ctx context.Context, shares []Share, sizes map[int]int) error {
	missing := 2*max(1, s.workers.Count()) - len(sizes) - len(shares)
	for i := range shares {
		s.handed++
		share := &shares[i]
		share.Number, share.Known, share.Shorten = s.handed, s.known, s.found == nil
		share.Reduce, share.Symmetry, share.KeepGoing = s.opts.Reduce, s.opts.Symmetry, s.opts.KeepGoing
		share.Within, share.Split = longShare, 1
		if missing > 0 {
			share.Within, share.Split = quickShare, 1+missing
		}
		sizes[share.Number] = share.size()
	}
	if len(shares) == 0 {
		return nil
	}
	return s.workers.Send(ctx, shares)
}
