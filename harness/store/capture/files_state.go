package capture

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/idemstorm/idemstorm/harness/store"
)

// The parts of the state of a folder.
const (
	listed    = "listing"  // an entry for each path: one of the two words below, or the attributes of a file
	contentOf = "content " // and the path

	aFolder = "folder"
	gone    = "removed"
)

// attributes are those that a restored file gets back.
type attributes struct {
	mode           fs.FileMode
	size, modified int64
}

func attributesOf(info fs.FileInfo) attributes {
	return attributes{info.Mode().Perm(), info.Size(), info.ModTime().UnixNano()}
}

func (a attributes) String() string { return fmt.Sprintf("%d %d %d", a.mode, a.size, a.modified) }

func parseAttributes(text string) (a attributes, err error) {
	_, err = fmt.Sscan(text, &a.mode, &a.size, &a.modified)
	return a, err
}

// Advance implements store.Advancer. It lists all files, and reads those that were written.
func (s *savedFolder) Advance(context.Context) (store.State, error) {
	before := s.contents
	s.save(s.folder)
	was, now := listingOf(s.state), map[string]string{}
	for _, name := range slices.AppendSeq(s.hidden(), maps.Keys(was)) {
		now[name] = "" // it has become a database, or too large
		if _, err := os.Lstat(filepath.Join(s.folder.Writable, name)); err != nil {
			now[name] = gone
		}
	}
	for name := range s.folders {
		now[name] = aFolder
	}
	for name, content := range s.contents {
		now[name] = attributesOf(s.files[name]).String()
		if now[name] != was[name] || !bytes.Equal(content, before[name]) {
			s.state.SetText(contentOf+name, string(content))
		}
	}
	var changes []store.Entry
	for name, value := range now {
		if value != was[name] {
			changes = append(changes, store.Entry{Key: name, Value: value})
		}
		if s.contents[name] == nil {
			delete(s.state, contentOf+name)
		}
	}
	s.state.Change(listed, changes)
	return maps.Clone(s.state), nil
}

// hidden lists what the service has removed of the originals, also by making their folder anew.
func (s *savedFolder) hidden() []string {
	names := slices.Clone(s.removed)
	if s.folder.Origin == nil {
		return names
	}
	for folder := range s.folders {
		if folder == "." { // it cannot be made anew, and a view leaves some of its entries out
			continue
		}
		entries, _ := os.ReadDir(s.folder.Origin(folder)) // none for a new folder
		for _, e := range entries {
			if name := path.Join(folder, e.Name()); !s.visible[name] {
				names = append(names, name)
			}
		}
	}
	return names
}

// Restore implements store.Restorer.
func (p PlainFiles) Restore(_ context.Context, state store.State) error {
	if p.In.Writable == "" {
		return store.ErrCannotRewind
	}
	entries := state.Entries(listed)
	slices.SortFunc(entries, func(a, b store.Entry) int { return cmp.Compare(a.Key, b.Key) }) // a folder before its files
	for _, e := range entries {
		if err := p.restore(state, e.Key, e.Value); err != nil {
			return fmt.Errorf("%s: %w", p.In.name(e.Key), err)
		}
	}
	return nil
}

func (p PlainFiles) restore(state store.State, name, listedAs string) error {
	present := gone
	info, err := os.Lstat(filepath.Join(p.In.Writable, name))
	if err == nil && info.IsDir() {
		present = aFolder
	} else if err == nil {
		present = attributesOf(info).String()
	}
	if present == listedAs || p.In.isMountedOver(name) {
		return nil
	}
	root, err := p.In.openFor(path.Dir(name))
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.RemoveAll(name); err != nil || listedAs == gone {
		return err
	}
	if listedAs == aFolder {
		return root.MkdirAll(name, 0o755)
	}
	like, err := parseAttributes(listedAs)
	if err != nil {
		return err
	}
	return overwrite(root, name, like, 0, strings.NewReader(state.Text(contentOf+name)))
}

// isMountedOver reports whether a name lies in another file system, such as a real folder that the view lets through.
func (f Folder) isMountedOver(name string) bool {
	var top, inner syscall.Stat_t
	if syscall.Stat(f.Writable, &top) != nil {
		return false
	}
	for at := name; at != "."; at = path.Dir(at) {
		if syscall.Lstat(filepath.Join(f.Writable, at), &inner) == nil && inner.Mode&syscall.S_IFMT == syscall.S_IFDIR {
			return inner.Dev != top.Dev
		}
	}
	return false
}
