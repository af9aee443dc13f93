package testbed

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// Saver saves states of a testbed, one after the other. It keeps a checkpoint of each store and folder, so a state
// costs what has changed since the last one. The testbed can have no other checkpoint meanwhile.
type Saver struct {
	bed         *Testbed
	checkpoints map[any]store.Checkpoint // by *store.Named, or by the path of a folder
}

// NewSaver has read nothing yet. The caller must Close it.
func NewSaver(b *Testbed) *Saver { return &Saver{bed: b, checkpoints: map[any]store.Checkpoint{}} }

// Save returns what is committed now, for OpenRecorded.
func (s *Saver) Save(ctx context.Context) (*userdata.State, error) {
	state := &userdata.State{Folders: map[string]store.State{}}
	for name, files := range s.bed.plainFiles() {
		saved, err := s.advance(ctx, files.In.Path, files)
		if err != nil {
			return nil, fmt.Errorf("save the files in %s: %w", name, err)
		}
		state.Folders[name] = saved
	}
	lacksStore := false
	for _, n := range s.bed.attached.All() {
		saved, err := s.advance(ctx, n, store.As[store.Restorer](n))
		switch {
		case n.Name == keyStore, errors.Is(err, store.ErrCannotRewind) && n.Driver.Service:
		case errors.Is(err, store.ErrCannotRewind) && !n.Driver.SQL:
			lacksStore = true
			state.NeedsReset = state.NeedsReset || store.As[store.Broker](n) == nil
		case err != nil:
			return nil, fmt.Errorf("save the state of %s: %w", n.Driver.Title, err)
		case len(saved) > 0:
			state.Stores = append(state.Stores, userdata.StoreState{
				Kind: n.Driver.Name, Name: n.Name, Servers: s.bed.attached.ServersOf(n), State: saved,
			})
		}
	}
	state.NeedsSchema = lacksStore && (s.bed.SQLStore() == nil || s.bed.LacksTables(ctx))
	return state, nil
}

// advance saves one store or folder, which may be nil. After an error, the next call takes a new checkpoint.
func (s *Saver) advance(ctx context.Context, key any, of store.Restorer) (store.State, error) {
	if of == nil || s.bed.Target.Running() {
		return nil, store.ErrCannotRewind
	}
	if s.checkpoints[key] == nil {
		taken, err := of.Checkpoint(ctx)
		if err != nil {
			return nil, err
		}
		s.checkpoints[key] = taken
	}
	state, err := s.checkpoints[key].(store.Advancer).Advance(ctx)
	if err != nil {
		err = errors.Join(err, s.checkpoints[key].Close(ctx))
		delete(s.checkpoints, key)
	}
	return state, err
}

// Close gives the checkpoints up. The states stay valid.
func (s *Saver) Close(ctx context.Context) (err error) {
	for _, c := range s.checkpoints {
		err = errors.Join(err, c.Close(ctx))
	}
	clear(s.checkpoints)
	return err
}

// State is for the harness itself. It saves a single state.
func (b *Testbed) State(ctx context.Context) (*userdata.State, error) {
	saver := NewSaver(b)
	state, err := saver.Save(ctx)
	return state, errors.Join(err, saver.Close(ctx))
}

// plainFiles are the folders that the test may write, by names that are the same in each testbed.
func (b *Testbed) plainFiles() map[string]capture.PlainFiles {
	files := map[string]capture.PlainFiles{}
	for _, folder := range b.Folders() {
		if folder.Writable != "" {
			files[folder.Name(".")] = capture.PlainFiles{In: folder, Drivers: drivers.All}
		}
	}
	return files
}
