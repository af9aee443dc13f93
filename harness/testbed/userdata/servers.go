package userdata

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Server is the one that a test starts for a kind of store. The zero value is the usual one of this machine.
type Server struct {
	BinDir string // has its programs
	Unfit  error  // why it is not of the user's kind and version, with the step that helps; nil if it is
}

// Servers are those of a target, by the names of their drivers.
type Servers map[string]Server

// wish is the version that the user runs.
type wish struct {
	version install.Version
	place   string // that has shown it
	ofImage bool   // no data depend on it
}

// Servers finds or installs those that have the versions of the user's own, except for the drivers with a given name.
// Where that fails, it tells the user, and leaves the usual one.
func (c *Copies) Servers(ctx context.Context, user install.User, t target.Target, given ...string) (Servers, error) {
	if t.Running() || t.PathArgument() == "" {
		return nil, nil
	}
	if err := c.askForPassword(ctx, user, t); err != nil {
		return nil, err
	}
	sources, _, _ := c.Sources(ctx, t) // the copy reports the error
	end, err := c.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	if recorded, found := c.recordedOn[t.WorkDir()]; found && t.Record != "" && !t.Records() {
		return recorded, nil // a route has a recorded state in place of the sources
	}
	servers := Servers{}
	for _, d := range drivers.All {
		if d.Server == nil || slices.Contains(given, d.Name) {
			continue
		}
		w := c.wishFor(ctx, t, d, sources)
		if w.version.Product == "" {
			continue
		}
		server, known := c.fitted[w]
		if !known {
			server = w.fit(ctx, user, d.Server(""))
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		servers[d.Name], c.fitted[w] = server, server
	}
	if t.Records() {
		c.recordedOn[t.WorkDir()] = servers
	}
	return servers, nil
}

// wishFor takes the newest source of a kind, or else the Compose file.
func (c *Copies) wishFor(ctx context.Context, t target.Target, d store.Driver, sources []Source) (w wish) {
	for _, s := range sources {
		if s.Driver.Name != d.Name || d.Data.Version == nil {
			continue
		}
		if v := c.versionOf(ctx, s); v.Covers(w.version) {
			w = wish{version: v, place: s.Name}
		}
	}
	if w.version.Product == "" && t.Starts(d.Name) {
		return wish{dialled.ImageVersion(t.Project(), d.Server("")), t.Project().ComposeFile, true}
	}
	return w
}

func (c *Copies) versionOf(ctx context.Context, s Source) install.Version {
	if v, known := c.versions[s.key()]; known {
		return v
	}
	asking, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	if s.reach(asking) != nil {
		return install.Version{}
	}
	v := s.Driver.Data.Version(asking, s.origin)
	if ctx.Err() == nil {
		c.versions[s.key()] = v
	}
	return v
}

func (w wish) fit(ctx context.Context, user install.User, server install.Server) (s Server) {
	if w.ofImage {
		user.Confirm = nil // the question would come before each test
	}
	program, err := server.Fit(ctx, user, w.version)
	if err != nil {
		program, s.Unfit = server.Find(), err
	} else if program != server.Find() {
		s.BinDir = filepath.Dir(program)
	}
	used := server.VersionOf(ctx, program)
	if err == nil && !used.Covers(w.version) {
		s.Unfit = fmt.Errorf("%s is not installed; put its programs first on the PATH", w.version)
	}
	if s.BinDir == "" && s.Unfit == nil {
		return s
	}
	line := fmt.Sprintf("The test uses %s, like %s.", used, w.place)
	if s.Unfit != nil {
		line = fmt.Sprintf("The test uses %s, unlike %s. %v.", cmp.Or(used.String(), "its usual server"), w.place, s.Unfit)
	}
	if user.Tell != nil && ctx.Err() == nil {
		user.Tell(line)
	}
	return s
}
