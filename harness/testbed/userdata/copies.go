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
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/store"
)

// Copy is what was read from a source.
type Copy struct {
	store.Data
	Files map[string][]byte // of an embedded store, by suffix; then there is no Fill
}

// Describe names the source of a copy, and what it holds.
func (c Copy) Describe(s Source) string {
	if c.Chosen != "" {
		s.Name = "the database " + c.Chosen + " of " + s.Name
	}
	if len(c.Content) == 0 {
		return s.Name
	}
	return fmt.Sprintf("%s with %s", s.Name, c.Content)
}

// Copies reads each source once, so that all testbeds of a command begin with the same data.
type Copies struct {
	guesses atomic.Pointer[[]string]

	turn       chan struct{} // holds a value while the following are in use
	read       map[string]Copy
	dumps      map[string]store.Origin // by path
	versions   map[string]install.Version
	fitted     map[wish]Server
	recordedOn map[string]Servers                                // by the folder of the service
	ask        func(ctx context.Context, question string) string // for a password; may be nil
	hasAsked   bool
}

// NewCopies has read nothing yet.
func NewCopies() *Copies {
	return &Copies{
		turn: make(chan struct{}, 1), read: map[string]Copy{}, dumps: map[string]store.Origin{},
		versions: map[string]install.Version{}, fitted: map[wish]Server{}, recordedOn: map[string]Servers{},
	}
}

const (
	reachWithin = 5 * time.Second
	askWithin   = 20 * time.Second
	readWithin  = 5 * time.Minute
)

func (c *Copies) takeTurn(ctx context.Context) (end func(), _ error) {
	select {
	case c.turn <- struct{}{}:
		return func() { <-c.turn }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s Source) key() string { return fmt.Sprint(s.Driver.Name, s.File, s.origin.URL) }

// Of returns the copy of a source, for a server of the test.
func (c *Copies) Of(ctx context.Context, s Source, to Server) (Copy, error) {
	end, err := c.takeTurn(ctx)
	if err != nil {
		return Copy{}, err
	}
	defer end()
	if known, found := c.read[s.key()]; found {
		return known, nil
	}
	defer process.Wait{For: "the copy of " + s.Name, LastLine: func() string { return "" }}.Begin(ctx)()
	ctx, cancel := context.WithTimeout(ctx, readWithin)
	defer cancel()
	copied, err := s.read(ctx, to)
	if err != nil {
		return Copy{}, cmp.Or(ctx.Err(), s.namingVariable(err))
	}
	c.read[s.key()] = copied
	if copied.Lacks != "" {
		guess := fmt.Sprintf("The copy of %s is partly a guess: %s.", s.Name, copied.Lacks)
		c.guesses.Store(new(append(c.Guesses(), guess)))
	}
	return copied, nil
}

// Guesses has a sentence for each copy so far that lacks something of its source.
func (c *Copies) Guesses() []string {
	return slices.Clone(*cmp.Or(c.guesses.Load(), new([]string)))
}

func (s Source) read(ctx context.Context, to Server) (c Copy, err error) {
	if s.Driver.InFiles {
		return s.readEmbedded(ctx)
	}
	if err := s.reach(ctx); err != nil {
		return c, err
	}
	s.origin.BinDir, s.origin.Unfit = to.BinDir, to.Unfit != nil
	c.Data, err = s.Driver.Data.Export(ctx, s.origin)
	return c, err
}

var errNoAnswer = errors.New("nothing answers there; start it, or give --data another URL or a dump")

func (s Source) reach(ctx context.Context) error {
	if s.origin.URL == nil || s.origin.URL.Host == "" {
		return nil
	}
	conn, err := (&net.Dialer{Timeout: reachWithin}).DialContext(ctx, "tcp", s.origin.URL.Host)
	if err != nil {
		return errNoAnswer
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
	if s.origin.Dump != nil {
		err = s.Driver.Data.Build(ctx, s.origin.Dump, path)
	} else {
		err = s.Driver.Copy(ctx, s.File, path)
	}
	if err != nil {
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
