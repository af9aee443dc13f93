package testbed

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// This file lets a testbed take the states that were recorded on it.

// RecordingStart is what a testbed was like before its recording.
type RecordingStart struct {
	reloader *Reloader
	stores   []*store.Named
}

var (
	errUnsealed       = errors.New("without the seal, a recording changes what the service may dial")
	errLateSimulation = errors.New("a simulated service has begun during the recording, so it cannot go back")
	errOtherRole      = errors.New("the tables of the recording call for another role")
)

// BeforeRecording is for a testbed that has had no request yet. An error means that it can take no other data.
func BeforeRecording(ctx context.Context, b *Testbed) (*RecordingStart, error) {
	if !b.Sealed() {
		return nil, errUnsealed
	}
	reloader, err := NewReloader(ctx, b)
	if err != nil {
		return nil, err
	}
	return &RecordingStart{reloader, b.attached.All()}, nil
}

// Reloader follows the recording, which may have made the tables anew. It takes only recorded states. After an error,
// the testbed can only be closed.
func (s *RecordingStart) Reloader(ctx context.Context) (*Reloader, error) {
	l := s.reloader
	b := l.bed
	wasRestricted := b.restricted.Load()
	if err := b.chooseRole(ctx); err != nil {
		return nil, err
	}
	if b.restricted.Load() != wasRestricted {
		return nil, errOtherRole
	}
	now, err := b.State(ctx)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(now.Stores, s.isLateSimulation) {
		return nil, errLateSimulation
	}
	now.Folders = l.first.Folders // a reload first puts the files back to those of the start
	l.first = now
	t := b.Target
	t.Data, t.Reset, t.Seed = nil, target.Reset{}, target.Command{} // as for a route, since the states have their rows
	b.bound.Store(&t)
	b.Target = t
	return l, nil
}

func (s *RecordingStart) isLateSimulation(saved userdata.StoreState) bool {
	service := s.reloader.bed.attached.FindService(saved.Name)
	return service != nil && service.Driver.Name == saved.Kind && !slices.Contains(s.stores, service)
}
