package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// startStores starts the stores that the target file names, and makes the directory for the files of the run.
func (b *Testbed) startStores(ctx context.Context) (err error) {
	if len(b.Target.Start.Files) > 0 { // they hold passwords, so they are not among the results
		if b.files, err = tempdir.New("idemstorm-files-"); err != nil {
			return err
		}
		b.addresses.FilesDir = b.files.Path
		b.view.LetThrough(b.files.Path)
	}
	if b.Target.UsesDataDir() {
		dataDirs.Store(filepath.Join(view.Resolved(b.options.Dir), "data"), true)
		if b.addresses.DataDir, err = filepath.Abs(filepath.Join(b.options.Dir, "data")); err == nil {
			err = errors.Join(os.RemoveAll(b.addresses.DataDir), os.Mkdir(b.addresses.DataDir, 0o755)) // a run that was killed leaves it behind
		}
		if err != nil {
			return fmt.Errorf("make the directory of {{data_dir}}: %w", err)
		}
		b.view.LetThrough(b.addresses.DataDir)
	}
	if err := b.attachEmbedded(ctx); err != nil {
		return err
	}
	b.addresses.Stores = maps.Collect(maps.All(b.addresses.Stores))
	for _, name := range slices.Sorted(maps.Keys(b.Target.Stores)) {
		if b.Target.Stores[name].Kind != "" {
			if err := b.attachKind(ctx, name); err != nil {
				return err
			}
			continue
		}
		if err := b.joinStore(ctx, name); err != nil {
			return err
		}
	}
	if len(b.options.Faults) > 0 {
		b.ShortenTransactions(ctx)
	}
	return b.connectAll(ctx, 0, &b.addresses)
}

// joinStore attaches a store that a command of the target file starts, or that runs already.
func (b *Testbed) joinStore(ctx context.Context, name string) error {
	spec := b.specOf(name)
	spec.Addr = b.Target.Stores[name].Address()
	if spec.Foreign = spec.Addr != ""; !spec.Foreign {
		process := b.Target.StoreProcess(name, b.addresses, b.options.Dir)
		if err := process.Start(ctx); err != nil {
			return fmt.Errorf("%s: %w", b.Target.File(), err)
		}
		b.storeProcesses = append(b.storeProcesses, process)
		spec.Addr = strings.TrimPrefix(process.URL(), "http://")
	}
	b.guard.Watch().Own(spec.Addr)
	b.addresses.Stores[name] = b.Target.Stores[name].At(spec.Addr)
	if _, err := b.attached.Attach(ctx, drivers.Joining(b.addresses.Stores[name]), spec); err != nil {
		return fmt.Errorf("%s: stores.%s: %w", b.Target.File(), name, err)
	}
	return nil
}

// ShortenTransactions makes the stores that the testbed has started end the transaction of a dead client within seconds.
func (b *Testbed) ShortenTransactions(ctx context.Context) {
	b.attached.Follow(ctx, func(ctx context.Context, n *store.Named) {
		if s, ok := n.Store.(store.Hurrier); ok {
			s.Hurry(ctx)
		}
	})
}

// closeStores ends the stores and removes their files, since nobody reads them again.
func (b *Testbed) closeStores() error {
	var errs []error
	for _, process := range b.storeProcesses {
		errs = append(errs, process.Kill())
	}
	if b.files != nil {
		errs = append(errs, b.files.Remove())
	}
	if b.addresses.DataDir != "" {
		errs = append(errs, os.RemoveAll(b.addresses.DataDir))
	}
	return errors.Join(errs...)
}
