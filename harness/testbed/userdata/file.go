package userdata

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// fileIn is the path in the URL of an embedded store. Any other text stays as it is.
func fileIn(text string) string {
	for _, d := range drivers.All {
		if d.InFiles && d.FileIn(text) != "" {
			return d.FileIn(text)
		}
	}
	return text
}

func inFolder(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// embedded is zero if a file is no database.
func embedded(path string) store.Driver {
	info, err := os.Stat(path)
	for _, d := range drivers.All {
		if err == nil && info.Mode().IsRegular() && d.InFiles && d.Holds(path, info.Size()) {
			return d
		}
	}
	return store.Driver{}
}

var plainSQL = regexp.MustCompile(`(?im)^\s*(CREATE|INSERT|COPY)\s`)

// inFile tells the kind of a dump by its content. SQL without a heading is for the database of the service.
func (c *Copies) inFile(ctx context.Context, t target.Target, name string) (Source, error) {
	s := Source{Name: name, File: filepath.Clean(inFolder(filepath.Dir(t.File()), name))}
	info, err := os.Stat(s.File)
	if err != nil || !info.Mode().IsRegular() && !info.IsDir() {
		return s, fmt.Errorf("%s is no file; write dev, the URL of a store, or the path of a dump", name)
	}
	s.Driver = embedded(s.File)
	if s.Driver.InFiles {
		return s, nil
	}
	s.origin, err = c.dumpAt(ctx, s.File)
	if err != nil {
		return s, fmt.Errorf("cannot copy %s: %w", name, err)
	}
	head := s.origin.Head()
	if len(s.origin.Files) < 2 && len(head) == 0 {
		return s, fmt.Errorf("%s is empty; make the dump again", name)
	}
	for _, fits := range []func(store.Driver) bool{
		func(d store.Driver) bool { return d.Data.IsDump != nil && d.Data.IsDump(head) },
		func(d store.Driver) bool { return hasFileOf(d, s.origin) },
		func(d store.Driver) bool { return d.SQL && t.Starts(d.Name) && plainSQL.Match(head) },
	} {
		if at := slices.IndexFunc(drivers.All, fits); at >= 0 {
			s.Driver = drivers.All[at]
			return s, nil
		}
	}
	return s, fmt.Errorf("%s is no dump that Idemstorm reads; idemstorm help files lists the formats", name)
}

func hasFileOf(d store.Driver, o store.Origin) bool {
	for name, content := range o.Files {
		if d.Data.InDump != nil && d.Data.InDump(name, store.Origin{Dump: content}.Head()) {
			return true
		}
	}
	return false
}

func (c *Copies) dumpAt(ctx context.Context, path string) (store.Origin, error) {
	end, err := c.takeTurn(ctx)
	if err != nil {
		return store.Origin{}, err
	}
	defer end()
	if known, found := c.dumps[path]; found {
		return known, nil
	}
	o, err := readDump(ctx, path)
	if err == nil {
		c.dumps[path] = o
	}
	return o, err
}
