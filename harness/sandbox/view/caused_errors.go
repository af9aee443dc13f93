package view

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// CausedError names the first thing that went wrong in the view and would work on the real files, and says what to do;
// "" for none. The service may have skipped work after it, so the test must not pass.
func (v *View) CausedError() string {
	if v == nil {
		return ""
	}
	l := v.errors
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.originals {
		l.first = cmp.Or(l.first, o.lostWrite())
	}
	return l.first
}

// noteError notes what the service has tried in vain. allowed is the path that would have to pass through.
func (v *View) noteError(tried, why, allowed string) {
	v.errors.mu.Lock()
	defer v.errors.mu.Unlock()
	v.errors.first = cmp.Or(v.errors.first, fmt.Sprintf(
		"The service tried to %s, which fails only in the test's view of your files: %s. %s", tried, why, v.howToAllow(allowed)))
}

// Decline is the fix for a project that cannot work in a view.
const Decline = "If the test may change your real files, write allow: [.]"

func (v *View) howToAllow(path string) string {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) { // only what exists can pass through
		if _, err := os.Lstat(path); err == nil {
			break
		}
	}
	if Within(Resolved(v.options.Dir), path) {
		return Decline
	}
	return fmt.Sprintf("If the test may write there, write allow: [%q]", path)
}

type errorLog struct {
	mu        sync.Mutex
	first     string
	originals []original
}

// original is a file that was copied for a move or a link. A process may still have it open for writing.
type original struct {
	file   *os.File
	copied fs.FileInfo
	to     string
}

func (o original) lostWrite() string {
	if now, err := o.file.Stat(); err != nil || now.Size() == o.copied.Size() && now.ModTime().Equal(o.copied.ModTime()) {
		return ""
	}
	return fmt.Sprintf("The service wrote to an open file after moving it to %s, and the test's view of your files lost that write. "+
		"For a temporary file, write start.env: {TMPDIR: .}. %s", o.to, Decline)
}

// mostOriginals bounds the open files of a log.
const mostOriginals = 128

// watch takes over the file of an original.
func (l *errorLog) watch(o original) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.originals = append(l.originals, o); len(l.originals) > mostOriginals {
		l.dropOldest()
	}
}

func (l *errorLog) dropOldest() {
	l.first = cmp.Or(l.first, l.originals[0].lostWrite())
	_ = l.originals[0].file.Close() // nothing was written
	l.originals = l.originals[1:]
}

func (l *errorLog) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(l.originals) > 0 {
		l.dropOldest()
	}
}
