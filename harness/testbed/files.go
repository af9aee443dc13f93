package testbed

import (
	"io/fs"
	"path/filepath"
	"time"
)

// FilesChangedSince reports whether anything in {{data_dir}} may have changed after a moment.
func (b *Testbed) FilesChangedSince(moment time.Time) (changed bool) {
	const coarse = 20 * time.Millisecond // the clock of files
	if b.addresses.DataDir == "" {
		return false
	}
	err := filepath.WalkDir(b.addresses.DataDir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if changed = err == nil && info.ModTime().After(moment.Add(-coarse)); changed {
			return fs.SkipAll
		}
		return err
	})
	return changed || err != nil
}
