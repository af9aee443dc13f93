package testbed

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// image is the content of a testbed's SQL database.
type image struct {
	kind   string // the name of its driver
	dump   store.Dump
	server bool // see store.Dumper.DumpsServer
}

// takeImage copies the SQL database. It fails if another testbed with this copy would differ from one in which the
// commands have run. The error completes "the command runs again because". before are the stores that ran before them.
func (b *Testbed) takeImage(ctx context.Context, before []*store.Named, accounts target.Accounts) (i *image, err error) {
	if err := b.checkOtherStores(ctx, before); err != nil {
		return nil, err
	}
	contents := [][]byte{fmt.Append(nil, accounts)}
	for _, n := range b.attached.All() {
		d := dumperOf(n, before)
		if d == nil {
			continue
		}
		dump, err := d.Dump(ctx)
		switch {
		case err != nil:
			return nil, err
		case dump.Empty:
		case i != nil:
			return nil, errors.New("it fills two databases")
		default:
			i = &image{n.Driver.Name, dump, d.DumpsServer()}
		}
		contents = slices.AppendSeq(contents, maps.Values(dump.Files))
	}
	if i == nil {
		return nil, errors.New("it creates no table in PostgreSQL")
	}
	for _, own := range b.ownValues() {
		if slices.ContainsFunc(contents, func(content []byte) bool { return bytes.Contains(content, []byte(own)) }) {
			return nil, errors.New("it stores an address or a password that changes with each start")
		}
	}
	return i, nil
}

// dumperOf is nil for a store that no copy holds. A server that the commands have started may start in another way in
// the next testbed.
func dumperOf(n *store.Named, before []*store.Named) store.Dumper {
	d := store.As[store.Dumper](n)
	if d != nil && d.DumpsServer() && !slices.Contains(before, n) {
		return nil
	}
	return d
}

// checkOtherStores fails if the commands have changed more than the SQL database, or if that cannot be seen. In
// the sealed network, a store starts when they dial it.
func (b *Testbed) checkOtherStores(ctx context.Context, before []*store.Named) error {
	e, provider := b.Target.Evidence, b.FaultSystem().Provider
	files, _ := os.ReadDir(b.addresses.DataDir) // none without the folder
	switch {
	case len(b.Target.Stores) > 0:
		return errors.New("it may write to stores")
	case len(e.Command) > 0 || slices.Contains(e.Sources(), target.SourceFile) && e.File.Path != "stdout":
		return errors.New("it may reset what the evidence reads")
	case len(files) > 0:
		return errors.New("it writes to {{data_dir}}")
	case provider != nil && provider.Calls() > 0:
		return errors.New("it calls another service")
	}
	if name := b.writtenDatabase(); name != "" {
		return fmt.Errorf("it writes to %s", name)
	}
	for _, n := range b.attached.All() {
		if s := store.As[store.Pristine](n); s != nil {
			if unchanged, err := s.Unchanged(ctx); err != nil {
				return err
			} else if !unchanged {
				return fmt.Errorf("it writes to %s", n.Driver.Title)
			}
		} else if !slices.Contains(before, n) && dumperOf(n, before) == nil {
			return fmt.Errorf("it may write to %s", n.Driver.Title)
		}
	}
	return nil
}

// ownValues are what commands get to know of this testbed, and what is wrong in another one.
func (b *Testbed) ownValues() []string {
	a := b.addresses
	own := []string{a.Redis, a.DataDir, a.FilesDir}
	for _, address := range slices.AppendSeq([]string{a.Database, a.MySQL, a.Provider}, maps.Values(a.Calls)) {
		if u, err := url.Parse(address); err == nil {
			password, _ := u.User.Password()
			own = append(own, u.Host, password)
		}
	}
	return slices.DeleteFunc(own, func(value string) bool { return value == "" })
}

func (b *Testbed) restoreImage(ctx context.Context, i *image) error {
	to, err := b.storeAt(ctx, i.kind, i.kind)
	if err != nil {
		return err
	}
	return store.As[store.Dumper](to).Load(ctx, i.dump)
}
