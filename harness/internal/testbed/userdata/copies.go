package userdata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// Copy is what was read from a source.
type Copy struct {
	store.Data
	Files map[string][]byte // of an embedded store, by suffix; then there is no Fill
}

// Copies reads each source once, so that all testbeds of a command begin with the same data.
type Copies struct {
	turn chan struct{} // holds a value while read is in use
	read map[string]Copy
}

// NewCopies has read nothing yet.
func NewCopies() *Copies { return &Copies{turn: make(chan struct{}, 1), read: map[string]Copy{}} }

const (
	reachWithin = 5 * time.Second
	readWithin  = 5 * time.Minute
)

// Of returns the copy of a source. For binDir, see store.Origin.
func (c *Copies) Of(ctx context.Context, s Source, binDir string) (Copy, error) {
	if s.copied != nil {
		return *s.copied, nil
	}
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return Copy{}, ctx.Err()
	}
	key := fmt.Sprint(s.Driver.Name, s.File, s.url)
	if known, found := c.read[key]; found {
		return known, nil
	}
	defer process.Wait{For: "the copy of " + s.Name, LastLine: func() string { return "" }}.Begin(ctx)()
	ctx, cancel := context.WithTimeout(ctx, readWithin)
	defer cancel()
	copied, err := s.read(ctx, binDir)
	if err != nil {
		return Copy{}, cmp.Or(ctx.Err(), err)
	}
	c.read[key] = copied
	return copied, nil
}

func (s Source) read(ctx context.Context, binDir string) (c Copy, err error) {
	o := store.Origin{URL: s.url, File: s.File, BinDir: binDir}
	switch {
	case s.Driver.InFiles:
		return s.readEmbedded(ctx)
	case s.url == nil:
		o.Dump, err = readDump(s.File, store.LargestData+1)
	case s.url.Host != "":
		err = reach(ctx, s.url.Host)
	}
	if err == nil {
		c.Data, err = s.Driver.Data.Export(ctx, o)
	}
	return c, err
}

func reach(ctx context.Context, addr string) error {
	conn, err := (&net.Dialer{Timeout: reachWithin}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return errors.New("nothing answers there; start it, or give --data another URL or a dump")
	}
	return conn.Close()
}

func (s Source) readEmbedded(ctx context.Context) (_ Copy, err error) {
	folder, err := tempdir.New("idemstorm-data-")
	if err != nil {
		return Copy{}, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	c, path := Copy{Data: store.Data{HasTables: true}, Files: map[string][]byte{}}, filepath.Join(folder.Path, "copy")
	if err := s.Driver.Copy(ctx, s.File, path); err != nil {
		return c, err
	}
	for _, suffix := range s.Driver.Suffixes {
		if c.Files[suffix], err = os.ReadFile(path + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return c, err
		}
		c.Size += len(c.Files[suffix])
	}
	return c, nil
}
