package capture

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// mostSaved bounds the bytes that a checkpoint keeps of one folder. The smallest files come first.
const mostSaved = 64 << 20

// savedFolder is the checkpoint of a folder.
type savedFolder struct {
	Listing
	drivers  []store.Driver
	taken    time.Time
	contents map[string][]byte
	visible  map[string]bool // what the service saw in the listed folders; only with Folder.Origin
	state    store.State     // see Advance
}

// PlainFiles are the files of a folder that are no database of one of the drivers.
type PlainFiles struct {
	In      Folder
	Drivers []store.Driver
}

// compiledFolders have the code that a development server compiles while it runs. It fails if that is taken away.
// Their changes are still listed.
var compiledFolders = []string{".next", ".nuxt", ".svelte-kit"}

// IsCompiled reports whether a change is in such a folder.
func IsCompiled(c effect.Change) bool {
	isCompiled := func(folder string) bool { return slices.Contains(compiledFolders, folder) }
	return c.Store == effect.Files && slices.ContainsFunc(strings.Split(strings.TrimPrefix(c.Table, "file "), "/"), isCompiled)
}

// Checkpoint implements store.Rewinder. A rewind leaves new folders in place.
func (p PlainFiles) Checkpoint(context.Context) (store.Checkpoint, error) {
	f := p.In
	if f.Writable == "" {
		return nil, store.ErrCannotRewind
	}
	f.Without = nil // these are the service's too, and are read in another way
	f.Skips = func(path string) bool {
		return slices.Contains(compiledFolders, filepath.Base(path)) || p.In.Skips != nil && p.In.Skips(path)
	}
	s := &savedFolder{drivers: p.Drivers, state: store.State{}}
	s.save(f)
	return s, nil
}

// save makes the present files those of the checkpoint. It reads those that it does not have yet.
func (s *savedFolder) save(f Folder) {
	before := *s
	s.Listing, s.taken = f.List(), time.Now()
	s.contents, s.visible = map[string][]byte{}, map[string]bool{}
	bySize := func(a, b string) int { return cmp.Compare(s.files[a].Size(), s.files[b].Size()) }
	var size int64
	for _, name := range slices.SortedFunc(maps.Keys(s.files), bySize) {
		file := filepath.Join(f.Path, name)
		if s.isDatabase(file) {
			delete(s.files, name)
			continue
		}
		size += s.files[name].Size()
		if size > mostSaved {
			continue
		}
		if before.contents[name] != nil && before.isUnchanged(name, before.files[name], s.files[name]) {
			s.contents[name] = before.contents[name]
		} else if content, err := os.ReadFile(file); err == nil { // otherwise it matters only if the file is written
			s.contents[name] = content
		}
	}
	if f.Origin != nil {
		for folder := range s.folders {
			entries, _ := os.ReadDir(filepath.Join(f.Writable, folder)) // the service cannot read it either
			for _, e := range entries {
				s.visible[path.Join(folder, e.Name())] = true
			}
		}
	}
}

// Close implements store.Checkpoint.
func (*savedFolder) Close(context.Context) error { return nil }

// Rewind implements store.Checkpoint.
func (s *savedFolder) Rewind(context.Context) ([]store.RowChange, error) {
	now := s.folder.List()
	names := slices.Concat(slices.Collect(maps.Keys(s.files)), slices.Collect(maps.Keys(now.files)))
	for _, removed := range now.removed {
		names = append(names, s.originalsIn(removed)...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if folder := path.Dir(name); s.Partial && !s.folders[folder] || now.Partial && !now.folders[folder] {
			continue
		}
		if err := s.restore(name, now.files[name]); err != nil {
			return nil, fmt.Errorf("%s: %w", s.folder.name(name), err)
		}
	}
	return nil, nil
}

func (s *savedFolder) isDatabase(file string) bool {
	for _, d := range s.drivers {
		for _, suffix := range d.Suffixes {
			if main, fits := strings.CutSuffix(file, suffix); fits {
				if info, err := os.Lstat(main); err == nil && info.Mode().IsRegular() && d.Holds(main, info.Size()) {
					return true
				}
			}
		}
	}
	return false
}

// original describes what the service saw under a name without having written it; nil for nothing.
func (s *savedFolder) original(name string) fs.FileInfo {
	top := name
	for path.Dir(top) != "." && !s.folders[path.Dir(top)] {
		top = path.Dir(top)
	}
	if !s.visible[top] {
		return nil
	}
	return s.origin(name)
}

// originalsIn lists the original files at or below a name.
func (s *savedFolder) originalsIn(name string) (names []string) {
	switch info := s.original(name); {
	case info == nil:
	case info.Mode().IsRegular():
		return []string{name}
	case info.IsDir():
		entries, _ := os.ReadDir(s.folder.Origin(name))
		for _, e := range entries {
			names = append(names, s.originalsIn(path.Join(name, e.Name()))...)
		}
	}
	return names
}

// restore puts one file back. now is nil if it is gone.
func (s *savedFolder) restore(name string, now fs.FileInfo) error {
	file, was, content := filepath.Join(s.folder.Path, name), s.files[name], s.contents[name]
	if info := s.original(name); was == nil && info != nil && info.Mode().IsRegular() {
		was = info
	}
	if s.isUnchanged(name, was, now) || s.isDatabase(file) {
		return nil
	}
	root, err := s.folder.openFor(name)
	if err != nil {
		return err
	}
	defer root.Close()
	switch {
	case was == nil && isBeingWritten(file): // the service would go on with a file that has no name
		return overwrite(root, name, attributesOf(now), 0, bytes.NewReader(nil))
	case was == nil:
		if err := root.Remove(name); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	case content != nil:
		return overwrite(root, name, attributesOf(was), 0, bytes.NewReader(content))
	case s.files[name] == nil:
		original, err := os.Open(s.folder.Origin(name))
		if err != nil {
			return err
		}
		defer original.Close()
		return overwrite(root, name, attributesOf(was), 0, original)
	case now != nil && now.Size() > was.Size() && os.SameFile(was, now): // such as a long log
		return overwrite(root, name, attributesOf(was), was.Size(), bytes.NewReader(nil))
	}
	return fmt.Errorf("a checkpoint keeps only %d MiB of files, and the service has changed a further one", mostSaved>>20)
}

func (s *savedFolder) isUnchanged(name string, was, now fs.FileInfo) bool {
	if was == nil || now == nil || was.Size() != now.Size() || !was.ModTime().Equal(now.ModTime()) {
		return false
	}
	content, recent := s.contents[name], s.taken.Sub(was.ModTime()) < CoarsestClock
	return !recent || readAt(filepath.Join(s.folder.Path, name), 0, len(content)) == string(content)
}

// openFor opens the folder to write a file. It refuses links, which may lead to a real file of the user.
func (f Folder) openFor(name string) (*os.Root, error) {
	for at := name; at != "."; at = path.Dir(at) {
		if info, err := os.Lstat(filepath.Join(f.Writable, at)); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
			return nil, fmt.Errorf("the service has replaced %s by a link or a special file", f.name(at))
		}
	}
	return os.OpenRoot(f.Writable)
}

// overwrite cuts a file to a size and adds a content. It stays the same file for a process that has it open. A running
// program cannot be written, and stays as it is.
func overwrite(root *os.Root, name string, like attributes, size int64, content io.Reader) error {
	if err := root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE, like.mode)
	if errors.Is(err, syscall.ETXTBSY) { // a program that runs, and that its start command has built again
		return nil
	}
	if err != nil {
		return err
	}
	written, err := io.Copy(io.NewOffsetWriter(f, size), content)
	return errors.Join(err, f.Truncate(size+written), f.Close(), root.Chtimes(name, time.Time{}, time.Unix(0, like.modified)))
}
