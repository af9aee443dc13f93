package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// Origin is where the data of a user are: in a server, or in a dump.
type Origin struct {
	URL *url.URL // of a server. Without a host, the parameter host has the path of its socket

	// Instead of URL.
	File   string            // the path of a dump
	Files  map[string][]byte // those of the dump, by their paths in its folder or archive
	Dump   []byte            // the only one of them, unpacked; nil if there are several
	Wanted string            // the database to take if it has several; "" if that is not known

	BinDir string // has the programs of the test's server of this kind; "" for the usual ones
	Unfit  bool   // that server is older than this one, or another product
}

// Head is the beginning of Dump, in which a tool names itself.
func (o Origin) Head() []byte { return o.Dump[:min(len(o.Dump), 64<<10)] }

// Choose returns the one to copy, of the databases with tables that a dump has.
func (o Origin) Choose(databases []string) (string, error) {
	switch {
	case len(databases) == 1:
		return databases[0], nil
	case len(databases) == 0, slices.Contains(databases, o.Wanted):
		return o.Wanted, nil
	}
	return "", fmt.Errorf("it has the databases %s; dump only that of the service", strings.Join(databases, ", "))
}

// InFolder writes Files into a temporary folder, for a program that reads them. place returns the path of each in that
// folder, or "" to leave it out.
func (o Origin) InFolder(place func(name string) string, use func(folder string) error) (err error) {
	folder, err := tempdir.New("idemstorm-data-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	root := filepath.Join(folder.Path, "dump")
	for name, content := range o.Files {
		if to := place(name); filepath.IsLocal(to) {
			to = filepath.Join(root, to)
			err = errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, content, 0o600))
		}
	}
	if err != nil {
		return err
	}
	return use(root)
}

// Socket is the path by which a URL without a host reaches its server.
func (o Origin) Socket() string { return o.URL.Query().Get("host") }

// Database is the one that the URL names; "" for none.
func (o Origin) Database() string { return strings.TrimPrefix(o.URL.Path, "/") }

// Exporter copies the data of a user for the stores of one kind. It is zero for a kind that takes none.
type Exporter struct {
	// IsDump recognises a dump by its first bytes.
	IsDump func(head []byte) bool
	// InDump recognises a dump of several files by the name and the first bytes of one. It may be nil.
	InDump func(name string, head []byte) bool
	// Version is that of the server which has the data, or had them; zero if it does not tell. It may be nil.
	Version func(context.Context, Origin) install.Version
	// Export only reads. Its error says what to do.
	Export func(context.Context, Origin) (Data, error)
	// Build takes its place with Driver.InFiles. It makes a new database of a dump.
	Build func(ctx context.Context, dump []byte, path string) error
}

// Data are a copy in memory, from which any number of stores can be filled.
type Data struct {
	Size      int  // bytes
	HasTables bool // it creates them itself
	Content   Content
	Chosen    string // the database that was read, where the origin has left a choice; may be ""
	Lacks     string // what the origin does not tell, and how to get it. A failure may rest on that; "" for nothing
	// Fill fills a new store of the kind that has exported them.
	Fill func(context.Context, Store, Filling) error
}

// Filling says how the service will use a store.
type Filling struct {
	Contained bool   // statements that could reach a server or a file of the user must not run
	OwnURL    bool   // it keeps the URL of its project, and so the name of its database
	User      string // as whom it logs in; "" if that is not known
	OwnLogin  bool   // it keeps that log-in in the test

	Tell func(line string) // may be nil
}

// Note tells the user how the copy differs from its source, or what it keeps.
func (f Filling) Note(format string, args ...any) {
	if f.Tell != nil {
		f.Tell(fmt.Sprintf(format, args...))
	}
}

// NoteSettings names the settings of the source that differ from those of a new store.
func (f Filling) NoteSettings(kept, lost []string) {
	if len(kept) > 0 {
		f.Note("the copy keeps these settings: %s", strings.Join(kept, ", "))
	}
	if len(lost) > 0 {
		f.Note("the copy lacks these settings, which the test's server cannot take: %s", strings.Join(lost, ", "))
	}
}

// Content counts what a copy holds, by a noun in the singular.
type Content map[string]int

func (c Content) String() string {
	var parts []string
	for _, noun := range slices.Sorted(maps.Keys(c)) {
		part := fmt.Sprint(c[noun], " ", noun)
		if c[noun] != 1 {
			part = strings.Replace(part+"s", "cys", "cies", 1)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// ErrCutShort is the error for a dump without its end. Constraints come last, so a correct service could fail on it.
var ErrCutShort = errors.New("the dump is incomplete, because its end is missing; make it again")

// ErrLogin matches the error for a wrong user, password or name of a database.
var ErrLogin = errors.New("give --data a URL with the right user, password and database")

// TooNewError is one that a server of the source's own version would not have.
type TooNewError struct{ What, Advice string }

func (e TooNewError) Error() string { return e.What + "; " + e.Advice }

// TooNew returns such an error.
func TooNew(what, advice string) error { return TooNewError{what, advice} }

// LargestData bounds a copy, in bytes. Each testbed loads it.
const LargestData = 256 << 20

// ErrTooLarge is the error for more than LargestData.
var ErrTooLarge = fmt.Errorf("it has more than %d MiB; give --data a dump with only what the request needs", LargestData>>20)

// RunExport returns the output of a program that prints a dump. The program ends with its context, and with this one.
func RunExport(cmd *exec.Cmd) ([]byte, error) {
	var out boundedOutput
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &said
	switch err := process.Run(cmd); {
	case out.full:
		return nil, ErrTooLarge
	case err != nil:
		return nil, errors.New(cmp.Or(strings.Join(process.Tail(said.String(), 3), " "), err.Error()))
	}
	return out.data, nil
}

type boundedOutput struct {
	data []byte
	full bool
}

func (b *boundedOutput) Write(p []byte) (int, error) {
	if b.full = len(b.data)+len(p) > LargestData; b.full {
		return 0, ErrTooLarge
	}
	b.data = append(b.data, p...)
	return len(p), nil
}
