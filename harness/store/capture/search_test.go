package capture

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestASearchFindsEachFileOnceWhereverAndWheneverItAppears(t *testing.T) {
	dir := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(name, text string) {
		must(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	for _, name := range []string{"app/own", "app/skipped/db", "app/node_modules/db", "beside/file", "beside/folder/db", "named"} {
		write(name, "fits")
	}
	write("app/empty", "")
	write("app/text", "other")
	links := map[string]string{"alias": "own", "file": "../beside/file", "folder": "../beside/folder", "loop": ".", "late": "../beside/late"}
	for name, to := range links {
		must(os.Symlink(to, filepath.Join(dir, "app", name)))
	}
	must(os.Chtimes(filepath.Join(dir, "app"), time.Time{}, time.Now().Add(-time.Hour)))
	s := Search{
		Roots: map[string]string{".": filepath.Join(dir, "app"), "../named": filepath.Join(dir, "named")}, Most: 20,
		Skips: func(path string) bool { return filepath.Base(path) == "skipped" },
		Fits:  func(path string, _ int64) bool { return readAt(path, 0, 4) == "fits" },
	}
	expect := func(want ...string) {
		t.Helper()
		matches, whole := s.Look()
		var got []string
		for _, m := range matches {
			got = append(got, m.Name)
		}
		if slices.Sort(got); !whole || !slices.Equal(got, want) {
			t.Errorf("found %q (whole: %t), want %q", got, whole, want)
		}
	}
	expect("../named", "file", "folder/db", "own")
	expect()
	write("app/empty", "fits")
	write("beside/late", "fits")
	expect("empty", "late")
	write("app/new/deep/db", "fits")
	expect("new/deep/db")
	for name := range "twenty further files" {
		write("app/new/"+string(rune('a'+name)), "other")
	}
	if _, whole := s.Look(); whole {
		t.Error("a search beyond its limit counts as whole")
	}
}

// An overlay adds the copy of a file in that way.
func TestASearchFindsAFileWhoseFolderKeepsItsTime(t *testing.T) {
	dir, old := t.TempDir(), time.Now().Add(-time.Hour)
	if err := os.Chtimes(dir, old, old); err != nil {
		t.Fatal(err)
	}
	s := Search{Roots: map[string]string{".": dir}, Most: 1, Skips: func(string) bool { return false }, Fits: func(string, int64) bool { return true }}
	s.Look()
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "db"), []byte("fits"), 0o600), os.Chtimes(dir, old, old)); err != nil {
		t.Fatal(err)
	}
	if matches, _ := s.Look(); len(matches) != 1 {
		t.Errorf("found %v", matches)
	}
}
