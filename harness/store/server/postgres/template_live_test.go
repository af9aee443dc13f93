//go:build live

package postgres

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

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
