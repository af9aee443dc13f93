package view

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// Base holds files that later views of a service begin with, such as the result of its build. The zero value is empty.
type Base struct {
	started atomic.Bool

	mu      sync.Mutex
	folder  *tempdir.Folder // has one folder for each version: a view that is mounted needs its own to stay as it is
	version int
	copy    *Copy
}

// newest is the folder of the last version; "" for none.
func (b *Base) newest() string {
	if b == nil {
		return ""
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.path(b.version)
}

func (b *Base) path(version int) string {
	if version == 0 {
		return ""
	}
	return filepath.Join(b.folder.Path, fmt.Sprint(version))
}

// FirstStart is true for the first caller, whose view is to be kept when its service is ready.
func (b *Base) FirstStart() bool { return b != nil && !b.started.Swap(true) }

// Copy returns the one copy in which all testbeds of a service run, and makes it for the first caller. A nil Base makes
// one for each caller. The caller must call release.
func (b *Base) Copy(o CopyOptions) (c *Copy, release func() error, err error) {
	if b == nil {
		c, err = NewCopy(o)
		return c, c.Remove, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.copy == nil {
		b.copy, err = NewCopy(o)
	}
	return b.copy, func() error { return nil }, err
}

func (b *Base) remove() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	folder := b.folder
	if b.folder, b.version = nil, 0; folder == nil {
		return nil
	}
	return folder.Remove()
}

// Copiers copy single files in place of Keep, by their paths in Area.Written. A nil function leaves its file out.
type Copiers map[string]func(to string) error

// merger lays the files of one layer over those of another.
type merger struct {
	link    bool // the files never change, so they need no copy
	copiers Copiers
}

// Keep adds what has been written so far to the base.
func (v *View) Keep(copiers Copiers) (err error) {
	if m, _ := v.state(); m == nil || v.options.Base == nil {
		return nil
	}
	b := v.options.Base
	var written []Area
	for _, a := range v.areas {
		if entries, _ := os.ReadDir(a.Written); len(entries) > 0 {
			written = append(written, a)
		}
	}
	if len(written) == 0 {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.folder == nil {
		if b.folder, err = tempdir.New(filepath.Join(filepath.Dir(v.folder.Path), "idemstorm-built-")); err != nil {
			return err
		}
	}
	next := b.path(b.version + 1)
	if err = os.MkdirAll(next, 0o700); err == nil && b.version > 0 {
		err = merger{link: true}.merge(b.path(b.version), next)
	}
	for _, a := range written {
		if err == nil {
			err = merger{copiers: copiers}.merge(a.Written, filepath.Join(next, a.name()))
		}
	}
	if err != nil {
		return fmt.Errorf("keep the files that the service has written: %w", err)
	}
	b.version++
	return nil
}
