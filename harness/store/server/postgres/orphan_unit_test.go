package postgres

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyFoldersOfGoneProgramsAreAbandoned(t *testing.T) {
	base := t.TempDir()
	const unused = "999999999" // above the kernel's highest process id
	for name, want := range map[string]bool{
		folderPrefix + unused + "-1": true,
		folderPrefix + "1-1":         false,
		folderPrefix + "x-1":         false,
		folderPrefix + "-1":          false,
		folderPrefix + "0-1":         false,
		"other-" + unused + "-1":     false,
	} {
		path := filepath.Join(base, name)
		check(t, os.Mkdir(path, 0o700))
		if got := abandoned(path); got != want {
			t.Errorf("%s: abandoned is %v", name, got)
		}
	}
}

// The program that owns a locked folder may run in another container, where its id differs.
func TestALockedFolderIsNotAbandoned(t *testing.T) {
	f := &folder{path: filepath.Join(t.TempDir(), folderPrefix+"999999999-1")}
	check(t, os.Mkdir(f.path, 0o700))
	check(t, f.lock(nil))
	if abandoned(f.path) {
		t.Error("a locked folder counts as abandoned")
	}
	check(t, f.owner.Close())
	if !abandoned(f.path) {
		t.Error("an unlocked folder of a gone program does not count as abandoned")
	}
}

func TestAFolderThatTheServerCannotReachIsRefused(t *testing.T) {
	closed := filepath.Join(openFolder(t), "closed")
	check(t, os.MkdirAll(filepath.Join(closed, "inner"), 0o700))
	stranger := &account{name: "stranger", uid: 4000000, gid: 4000000}
	_, err := stranger.findFolder(filepath.Join(closed, "inner"))
	if err == nil || !strings.Contains(err.Error(), "closed to user stranger") {
		t.Errorf("got %v", err)
	}
	if _, err := (*account)(nil).findFolder(closed); err != nil {
		t.Errorf("our own folder: %v", err)
	}
}

func TestTheTailKeepsTheEnd(t *testing.T) {
	var all strings.Builder
	log := newTail(&all)
	_, _ = io.WriteString(log, strings.Repeat("x", tailSize)+"\n")
	_, _ = io.WriteString(log, "FATAL: the end\n")
	if len(log.kept) != tailSize || !strings.HasSuffix(log.quoted(), "FATAL: the end") {
		t.Errorf("kept %d bytes, ending in %q", len(log.kept), log.quoted()[len(log.quoted())-20:])
	}
	if all.Len() != tailSize+1+len("FATAL: the end\n") {
		t.Errorf("passed on %d bytes", all.Len())
	}
}
