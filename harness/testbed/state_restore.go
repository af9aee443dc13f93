package testbed

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// restore gives the stores and folders a state before the service starts. It takes the place of schema, data and seeds.
func (b *Testbed) restore(ctx context.Context, state *userdata.State) error {
	if state.NeedsSchema {
		if _, err := b.createTables(ctx); err != nil {
			return err
		}
	}
	if err := b.restoreFiles(ctx, state); err != nil {
		return fmt.Errorf("restore the recorded files: %w", err)
	}
	for _, saved := range state.Stores {
		if err := b.restoreStore(ctx, saved); err != nil {
			return fmt.Errorf("restore the recorded state of %s: %w", saved.Name, err)
		}
	}
	cleared, err := b.attached.Jobs.Inherit(ctx)
	for _, library := range cleared {
		warn(ctx, fmt.Sprintf("the replay leaves out the jobs of %s that were waiting", library))
	}
	return err
}

func (b *Testbed) restoreFiles(ctx context.Context, state *userdata.State) error {
	if b.view != nil {
		tree, err := b.view.Tree() // mounts it
		if err != nil {
			return err
		}
		defer tree.Close()
	}
	for name, files := range b.plainFiles() {
		if err := files.Restore(ctx, state.Folders[name]); err != nil {
			return err
		}
	}
	return nil
}

func (b *Testbed) restoreStore(ctx context.Context, saved userdata.StoreState) error {
	to, err := b.storeOfState(ctx, saved)
	restorer := store.As[store.Restorer](to)
	if err != nil || restorer == nil {
		return err
	}
	return restorer.Restore(ctx, saved.State)
}

// storeOfState starts the store if needed. It is nil if the target file no longer leads the service there.
func (b *Testbed) storeOfState(ctx context.Context, saved userdata.StoreState) (to *store.Named, err error) {
	at := slices.IndexFunc(drivers.All, func(d store.Driver) bool { return d.Name == saved.Kind })
	if at < 0 {
		return nil, fmt.Errorf("no driver has the name %s", saved.Kind)
	}
	switch d := drivers.All[at]; {
	case d.Service:
		to = b.attached.FindService(saved.Name)
	case d.InFiles:
		to = b.attached.Find(saved.Name)
	case len(saved.Servers) > 0 && b.guests.directory != nil: // the target file may have got its address since
		key, _, _ := b.Target.StoreAt(saved.Servers[0])
		to, err = b.storeFor(ctx, saved.Servers[0], key, d.Name)
	default:
		to, err = b.storeAt(ctx, saved.Name, d.Name)
	}
	return to, err
}

// placeInView implements store.Spec.Place. It never leads to a real file of the user.
func (b *Testbed) placeInView(name string) (folder, within string, _ error) {
	path := storeName(name)
	if !filepath.IsAbs(path) {
		path = filepath.Join(view.Resolved(b.workDir.path), path)
	}
	path = filepath.Join(view.Resolved(filepath.Dir(path)), filepath.Base(path))
	isThrough := func(allowed string) bool { return view.Within(filepath.Dir(path), view.Resolved(allowed)) }
	area, within, found := b.view.AreaOf(path)
	folder = b.view.Locate(area.Path)
	if !found || folder == area.Path || slices.ContainsFunc(unnamed.AllowedFiles(b.workDir.path, b.Target.Allow), isThrough) {
		return "", "", errors.New("the test has no copy of its folder")
	}
	return folder, within, nil
}
