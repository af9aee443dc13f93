package probe

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// MarkFolder returns what takes back the files that a run adds to the folder of its stage. All others stay, since --out
// may name a folder of the user.
func MarkFolder(dir string) (takeBack func() error) {
	before, unread := os.ReadDir(dir)
	return func() error {
		if unread != nil {
			return unread
		}
		now, err := os.ReadDir(dir)
		for _, e := range now {
			if !slices.ContainsFunc(before, func(old os.DirEntry) bool { return old.Name() == e.Name() }) {
				err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
			}
		}
		return err
	}
}
