package run

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// serverSettings are the settings that decide how fast and how durable a commit is.
const serverSettings = `
	SELECT name, current_setting(name) FROM unnest(ARRAY['server_version', 'fsync', 'synchronous_commit', 'synchronous_standby_names',
	       'full_page_writes', 'wal_level', 'wal_sync_method', 'commit_delay', 'shared_buffers', 'max_wal_size', 'checkpoint_timeout', 'max_connections',
	       'default_transaction_isolation', 'deadlock_timeout', 'lock_timeout', 'statement_timeout', 'idle_in_transaction_session_timeout']) AS name`

// revision is set by action.yml, which builds from files without their history.
var revision string

// Version names this build: module version and revision where the build knows them.
func Version() string {
	if revision != "" {
		return revision
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	version := info.Main.Version
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" && !strings.Contains(version, s.Value[:min(12, len(s.Value))]) {
			version += " " + s.Value[:min(12, len(s.Value))]
		}
	}
	return version
}

// Environment describes this machine and, if dsn is not empty, its database, so that results can be compared with those of other machines. The disk
// is timed only if the database server is ours.
func Environment(ctx context.Context, dsn string, ours bool) ([]verdict.Fact, error) {
	kernel := runtime.GOOS
	var u unix.Utsname
	if err := unix.Uname(&u); err == nil {
		kernel = unix.ByteSliceToString(u.Sysname[:]) + " " + unix.ByteSliceToString(u.Release[:])
	}
	facts := []verdict.Fact{
		{Name: "go", Value: runtime.Version()},
		{Name: "cpu", Value: fmt.Sprintf("%s × %d", readValue("/proc/cpuinfo", "model name", runtime.GOARCH), runtime.NumCPU())},
		{Name: "memory", Value: readValue("/proc/meminfo", "MemTotal", "unknown")},
		{Name: "kernel", Value: kernel},
	}
	if dsn == "" { // the service runs already, and so does its database
		return facts, nil
	}
	conn, err := evidence.Connect(ctx, dsn)
	if err != nil {
		return facts, fmt.Errorf("read the server's settings: %w", err)
	}
	defer evidence.Release(ctx, conn)
	rows, err := conn.Query(ctx, serverSettings)
	if err != nil {
		return facts, fmt.Errorf("read the server's settings: %w", err)
	}
	settings, err := pgx.CollectRows(rows, pgx.RowToStructByPos[verdict.Fact])
	for _, s := range settings {
		facts = append(facts, verdict.Fact{Name: "postgresql " + s.Name, Value: cmp.Or(s.Value, "(empty)")})
	}
	if err != nil {
		return facts, fmt.Errorf("read the server's settings: %w", err)
	}
	return append(facts, verdict.Fact{Name: "disk", Value: disk(ctx, conn, ours)}), nil
}

// readValue returns the value of the first line of a /proc file that has this name.
func readValue(path, name, otherwise string) string {
	data, err := os.ReadFile(path)
	if err != nil {
		return otherwise
	}
	for line := range strings.Lines(string(data)) {
		if key, value, found := strings.Cut(line, ":"); found && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return otherwise
}
