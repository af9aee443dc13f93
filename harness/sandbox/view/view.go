// Package view gives the processes of one testbed a copy-on-write view of this machine's files. They read the user's
// files, and what they write goes to a temporary folder.
//
// The view is a tree of mounts in a user namespace. Each area is an overlay mount, the paths that pass through are bind
// mounts, and all else is read-only. The view also sees the system calls that change files. It makes the moves that its
// mounts would refuse, and notes every other call that fails because of it.
//
// It works on Linux 5.13 and later, without root. It prevents accidents, and is no sandbox for hostile code.
package view

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// Options describe a view.
type Options struct {
	Dir     string   // the working directory of the service
	Through []string // files and folders whose writes are real; those that do not exist are left out
	Base    *Base    // may be nil
	Durable bool     // fsync takes its real time
}

// View is mounted when the first process needs it. Its methods are safe for concurrent use, and a nil View shows the
// real files.
type View struct {
	options Options
	folder  *tempdir.Folder
	areas   []Area    // the outer ones first
	errors  *errorLog // a fork has that of its origin
	isFork  bool
	moving  sync.Mutex // of two moves of one file, only one may succeed

	mu        sync.Mutex
	mounted   *mounts
	inherited string // the folder of the base at that time; "" for none
	failed    error
	preloads  []string // see LetPreloadThrough
}

// Area is a folder whose writes are kept apart.
type Area struct {
	Path    string // absolute, without links
	Written string // has each file that was written below Path, and a device file for each one that was removed
	Project bool   // it is the repository of the service, or a part of it
	Scratch bool   // it is for temporary files

	rebuilt bool // it has mounts below it; see standIn.rebuild
}

// Uncovered says why a project gets no view on a machine that gives one to others.
type Uncovered struct{ error }

// name is that of the area's folder in a base.
func (a Area) name() string { return url.PathEscape(a.Path) }

// New prepares a view. The caller must Close it.
func New(o Options) (*View, error) {
	for _, path := range o.Through {
		if Within(Resolved(o.Dir), Resolved(path)) {
			return nil, fmt.Errorf("allow lists %s", path)
		}
	}
	areas, err := areasFor(Resolved(o.Dir))
	if err != nil {
		return nil, err
	}
	home, err := homeOfLayers(Repository(Resolved(o.Dir)))
	if err != nil {
		return nil, err
	}
	v := &View{options: o, areas: areas, errors: &errorLog{}}
	if v.folder, err = tempdir.New(filepath.Join(home, "idemstorm-view-")); err != nil {
		return nil, err
	}
	for i := range areas {
		areas[i].Written = filepath.Join(v.folder.Path, fmt.Sprint(i))
	}
	return v, nil
}

// tried has the result of Available, by its arguments.
var tried sync.Map

// Available says why a service in a folder can have no view, and how to change that; nil if it can.
func Available(dir string, through []string) error {
	try, _ := tried.LoadOrStore(fmt.Sprintf("%q %q", Resolved(dir), through), sync.OnceValue(func() error {
		v, err := New(Options{Dir: dir, Through: through})
		if err != nil {
			return err
		}
		v.areas = slices.DeleteFunc(v.areas, func(a Area) bool { return !a.Project })
		if _, err = v.mount(); err != nil && v.coversEmptyFolder() {
			err = Uncovered{err}
		} else if err != nil {
			err = fmt.Errorf("%w; a view needs Linux 5.13 or later", err)
		}
		return errors.Join(err, v.Close())
	}))
	return try.(func() error)()
}

// coversEmptyFolder reports whether this machine can mount any view.
func (v *View) coversEmptyFolder() bool {
	empty := filepath.Join(v.folder.Path, "empty")
	plain := &View{options: Options{Dir: empty}, areas: []Area{{Path: empty, Written: empty + ".written", Project: true}}}
	plain.errors = v.errors
	_ = os.Mkdir(empty, 0o700) // then the mount fails
	m, err := plain.mount()
	if err == nil {
		m.close()
	}
	return err == nil
}

// LetThrough adds a folder of the test to Options.Through. It must exist before the first process starts.
func (v *View) LetThrough(folder string) {
	if v != nil && folder != "" {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.options.Through = append(slices.Clip(v.options.Through), folder)
	}
}

// LetPreloadThrough is LetThrough for the folder of a preload. What a process writes there is meant for the test.
func (v *View) LetPreloadThrough(folder string) {
	if v == nil {
		return
	}
	v.LetThrough(folder)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.preloads = append(v.preloads, Resolved(folder))
}

// PreloadFolders lists those folders, without links.
func (v *View) PreloadFolders() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.preloads)
}

// LetsThrough reports whether the writes to a path without links are real.
func (v *View) LetsThrough(path string) bool { return v.PassesThrough()(path) }

// PassesThrough returns LetsThrough for many paths.
func (v *View) PassesThrough() func(path string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	var all []string
	for _, through := range v.options.Through {
		all = append(all, Resolved(through))
	}
	return func(path string) bool {
		return slices.ContainsFunc(all, func(through string) bool { return Within(path, through) })
	}
}

func (v *View) mount() (*mounts, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.mounted == nil && v.failed == nil {
		if !v.isFork {
			v.inherited = v.options.Base.newest()
		}
		v.mounted, v.failed = v.openMounts()
	}
	return v.mounted, v.failed
}

// state is nil before the first process.
func (v *View) state() (m *mounts, inherited string) {
	if v == nil {
		return nil, ""
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.mounted, v.inherited
}

// Tree returns a copy of the mounts, for another mount namespace. The caller closes it.
func (v *View) Tree() (*os.File, error) {
	m, err := v.mount()
	if err != nil {
		return nil, err
	}
	return m.tree()
}

// Enter makes a command run in the view, on the network of this machine.
func (v *View) Enter(cmd *exec.Cmd) error {
	if v == nil {
		return nil
	}
	m, err := v.mount()
	if err != nil {
		return err
	}
	return m.enter(cmd)
}

// Locate returns where this program reads a file as the service sees it.
func (v *View) Locate(path string) string {
	m, _ := v.state()
	if m == nil {
		return path
	}
	path, _ = filepath.Abs(path) // "" if there is no current directory
	return m.locate(path)
}

// Areas lists the areas.
func (v *View) Areas() []Area { return slices.Clone(v.areas) }

// AreaOf returns the area that takes the writes to a path without links, and the path's name in it.
func (v *View) AreaOf(path string) (a Area, name string, found bool) {
	for _, a := range slices.Backward(v.areas) {
		if name, err := filepath.Rel(a.Path, path); err == nil && Within(path, a.Path) {
			return a, name, true
		}
	}
	return Area{}, "", false
}

// Origin returns the file that a name in an area showed before the service wrote to it. That file may not exist.
func (v *View) Origin(a Area, name string) string {
	if _, inherited := v.state(); inherited != "" {
		kept := filepath.Join(inherited, a.name(), name)
		if info, err := os.Lstat(kept); err == nil && info.Mode()&fs.ModeCharDevice != 0 {
			return ""
		} else if err == nil {
			return kept
		}
	}
	return filepath.Join(a.Path, name)
}

// Blank shows an empty file in place of one that exists. It must be called before the first process starts.
func (v *View) Blank(path string) error {
	a, name, found := v.AreaOf(path)
	if _, err := os.Lstat(path); err != nil || !found {
		return nil
	}
	written := filepath.Join(a.Written, name)
	return errors.Join(os.MkdirAll(filepath.Dir(written), 0o755), os.WriteFile(written, nil, 0o644))
}

// Close discards what was written. Call it when the processes have ended.
func (v *View) Close() error {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.errors.close()
	if v.mounted != nil {
		v.mounted.close()
	}
	v.mounted, v.failed = nil, errors.New("the testbed is closed")
	return v.folder.Remove()
}

// Resolved is an absolute path without links, as far as it exists.
func Resolved(path string) string {
	path, _ = filepath.Abs(path) // "" if there is no current directory
	if direct, err := filepath.EvalSymlinks(path); err == nil {
		return direct
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(Resolved(parent), filepath.Base(path))
	}
	return path
}

// Within reports whether a clean path is a folder, or lies below it.
func Within(path, folder string) bool {
	return path == folder || strings.HasPrefix(path, strings.TrimSuffix(folder, "/")+"/")
}

// Repository is the nearest folder under version control that holds a folder. Without one, it is that folder.
func Repository(dir string) string {
	for at := dir; at != filepath.Dir(at); at = filepath.Dir(at) {
		for _, mark := range []string{".git", ".hg", ".jj"} {
			if _, err := os.Lstat(filepath.Join(at, mark)); err == nil {
				return at
			}
		}
	}
	return dir
}
