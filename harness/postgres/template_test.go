package postgres

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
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

// Clusters of one template share neither data nor a password, and a kill right after the start does not bring the template's password back.
func TestTheFirstStartLeavesATemplateForTheNext(t *testing.T) {
	cache := openFolder(t)
	options := Options{CacheDir: cache, Settings: map[string]string{"synchronous_commit": "off"}}
	first := startCluster(t, options)
	before, err := os.Stat(onlyFile(t, cache))
	check(t, err)
	if before.Mode().Perm() != 0o600 {
		t.Errorf("others may read the template: %v", before.Mode())
	}
	execute(t, connect(t, first.DSN("postgres")), `CREATE TABLE mine ()`)
	second := startCluster(t, options)
	if after, err := os.Stat(onlyFile(t, cache)); err != nil || !os.SameFile(before, after) {
		t.Errorf("the second start made a template anew: %v", err)
	}
	check(t, second.Kill())
	check(t, second.Restart(t.Context()))
	if got := queryText(t, connect(t, second.DSN("postgres")), `SELECT count(*)::text FROM pg_class WHERE relname = 'mine'`); got != "0" {
		t.Error("two clusters share their data")
	}
	text, err := os.ReadFile(onlyFile(t, cache))
	check(t, err)
	kept, _, _ := strings.Cut(string(text[512:]), "\n") // behind the header of the first entry
	if len(kept) != len(second.password) {
		t.Fatalf("%q is no password", kept)
	}
	for _, password := range []string{first.password, kept} {
		dsn := strings.Replace(second.DSN("postgres"), second.password, password, 1)
		if conn, err := pgx.Connect(t.Context(), dsn); err == nil {
			_ = conn.Close(t.Context())
			t.Errorf("the password %q opens another cluster", password)
		}
	}
}

func TestAClusterStartsWithoutACacheAndFromADamagedOne(t *testing.T) {
	file := filepath.Join(openFolder(t), "file")
	check(t, os.WriteFile(file, nil, 0o600))
	startCluster(t, Options{CacheDir: filepath.Join(file, "cache")})

	cache := openFolder(t)
	binDir, err := FindBinDir("")
	check(t, err)
	kept, err := newTemplate(cache, binDir, initdbArguments)
	check(t, err)
	check(t, kept.pack(smallData(t), "secret"))
	whole, err := os.ReadFile(kept.path)
	check(t, err)
	check(t, os.WriteFile(kept.path, whole[:len(whole)-2000], 0o600))
	startCluster(t, Options{CacheDir: cache})
	if now, err := os.Stat(onlyFile(t, cache)); err != nil || now.Size() < 1<<20 {
		t.Errorf("the damaged template was not replaced: %v", err)
	}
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
