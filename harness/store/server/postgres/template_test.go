package postgres

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sync/errgroup"
)

// onlyFile is the one file of a cache.
func onlyFile(t *testing.T, cache string) string {
	t.Helper()
	entries, err := os.ReadDir(cache)
	check(t, err)
	if len(entries) != 1 {
		t.Fatalf("the cache holds %v", entries)
	}
	return filepath.Join(cache, entries[0].Name())
}

// smallData is a folder that stands for a cluster's.
func smallData(t *testing.T) string {
	t.Helper()
	data := t.TempDir()
	check(t, os.MkdirAll(filepath.Join(data, "base", "empty"), 0o700))
	check(t, os.WriteFile(filepath.Join(data, "PG_VERSION"), []byte("15\n"), 0o600))
	check(t, os.WriteFile(filepath.Join(data, "base", "1"), bytes.Repeat([]byte("page"), 2048), 0o600))
	return data
}

func TestATemplateIsUnpackedAsItWasPackedOrNotAtAll(t *testing.T) {
	kept := template{path: filepath.Join(t.TempDir(), "t.tar"), origin: "initdb 1\npostgres 2"}
	unpack := func(from template) (string, string, error) {
		to := filepath.Join(t.TempDir(), "data")
		password, err := from.unpack(t.Context(), nil, to)
		return to, password, err
	}
	if _, _, err := unpack(kept); err == nil {
		t.Error("what is not there was unpacked")
	}
	check(t, os.WriteFile(kept.path+".part", []byte("left by a killed program"), 0o600))
	check(t, kept.pack(smallData(t), "secret"))
	to, password, err := unpack(kept)
	check(t, err)
	page, err := os.ReadFile(filepath.Join(to, "base", "1"))
	check(t, err)
	if password != "secret" || len(page) != 8192 || missing(filepath.Join(to, "base", "empty")) {
		t.Errorf("password %q, a file of %d bytes", password, len(page))
	}
	if _, _, err := unpack(template{path: kept.path, origin: "initdb 1\npostgres 3"}); err == nil {
		t.Error("a template of another PostgreSQL was unpacked")
	}
	whole, err := os.ReadFile(kept.path)
	check(t, err)
	for length := 0; length <= len(whole)-2048; length += 256 { // the last entry, and the zeros that end an archive, hold no data
		check(t, os.WriteFile(kept.path, whole[:length], 0o600))
		if _, _, err := unpack(kept); err == nil {
			t.Errorf("%d of %d bytes were unpacked as if they were all", length, len(whole))
		}
	}
}

func TestProgramsThatPackATemplateAtOnceLeaveOneThatIsWhole(t *testing.T) {
	cache, data := t.TempDir(), smallData(t)
	kept := template{path: filepath.Join(cache, "t.tar"), origin: "initdb 1"}
	var group errgroup.Group
	for range 8 {
		group.Go(func() error { return kept.pack(data, "secret") })
	}
	check(t, group.Wait())
	if onlyFile(t, cache) != kept.path {
		t.Error("a part is left")
	}
	_, err := kept.unpack(t.Context(), nil, filepath.Join(t.TempDir(), "data"))
	check(t, err)
}
