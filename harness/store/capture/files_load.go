package capture

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Exchange gives a folder that has the files of one state those of another, while the service runs. New folders stay.
func (p PlainFiles) Exchange(first, next store.State) error {
	if p.In.Writable == "" {
		return store.ErrCannotRewind
	}
	was, now := listingOf(first), listingOf(next)
	all := maps.Clone(was)
	maps.Copy(all, now)
	databases := savedFolder{drivers: p.Drivers}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		same := was[name] == now[name] && first[contentOf+name] == next[contentOf+name]
		if same || p.In.isMountedOver(name) || databases.isDatabase(filepath.Join(p.In.Path, name)) {
			continue
		}
		if err := p.exchange(name, now[name], next.Text(contentOf+name)); err != nil {
			return fmt.Errorf("%s: %w", p.In.name(name), err)
		}
	}
	return nil
}

func listingOf(state store.State) map[string]string {
	listing := map[string]string{}
	for _, e := range state.Entries(listed) {
		listing[e.Key] = e.Value
	}
	return listing
}

// exchange keeps a file the same one for a process that has it open.
func (p PlainFiles) exchange(name, listedAs, content string) error {
	root, err := p.In.openFor(name)
	if err != nil {
		return err
	}
	defer root.Close()
	switch listedAs {
	case "":
		return p.bringBackOriginal(root, name)
	case gone:
		if info, err := root.Lstat(name); err == nil && info.IsDir() {
			return root.RemoveAll(name)
		}
		return p.takeAway(root, name)
	case aFolder:
		return root.MkdirAll(name, 0o755)
	}
	like, err := parseAttributes(listedAs)
	if err != nil {
		return err
	}
	return overwrite(root, name, like, 0, strings.NewReader(content))
}

func (p PlainFiles) bringBackOriginal(root *os.Root, name string) error {
	if p.In.Origin == nil {
		return p.takeAway(root, name)
	}
	info, err := os.Lstat(p.In.Origin(name))
	if err != nil {
		return p.takeAway(root, name)
	}
	if !info.Mode().IsRegular() { // only a new testbed has a folder again that was removed
		_, err := root.Lstat(name)
		return err
	}
	original, err := os.Open(p.In.Origin(name))
	if err != nil {
		return err
	}
	defer original.Close()
	return overwrite(root, name, attributesOf(info), 0, original)
}

func (p PlainFiles) takeAway(root *os.Root, name string) error {
	info, err := root.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil, info.IsDir():
		return err
	case isBeingWritten(filepath.Join(p.In.Path, name)):
		return overwrite(root, name, attributesOf(info), 0, bytes.NewReader(nil))
	}
	return root.Remove(name)
}
