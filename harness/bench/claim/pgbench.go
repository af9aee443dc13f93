package claim

import (
	"bufio"
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// orderSQL is a fresh order, statement for statement what the bundled server sends by its reference strategy.
//
//go:embed order.sql
var orderSQL string

// findPgbench finds pgbench beside the programs of the PostgreSQL server.
func findPgbench(binDir string) (string, error) {
	binDir, err := postgres.FindBinDir(binDir)
	if err != nil {
		return "", fmt.Errorf("pgbench: %w", err)
	}
	path := filepath.Join(binDir, "pgbench")
	if _, err := os.Stat(path); err != nil {
		return "", errors.New("pgbench is not beside the PostgreSQL server's programs (Debian: apt-get install postgresql-contrib)")
	}
	return path, nil
}

// measurePgbench measures pgbench with the statements, the number of clients and the handler delay of the server.
func (b *Bench) measurePgbench(ctx context.Context, c bench.Cell) (bench.Measurement, error) {
	times := &stats.Set{}
	m, err := b.runPgbench(ctx, c, b.Measure, times)
	if keys := b.keysAt(m.KeysPerSecond); err == nil && m.Keys < int64(min(keys, b.LeastKeys)) { // it was only the warm-up
		times = &stats.Set{}
		m, err = b.runPgbench(ctx, c, time.Duration(2*float64(keys)/m.KeysPerSecond*float64(time.Second)), times)
	}
	b.times.Merge(times)
	return m, err
}

// runPgbench runs it for at least this long after the warm-up, and records its latencies in set.
func (b *Bench) runPgbench(ctx context.Context, c bench.Cell, length time.Duration, set *stats.Set) (m bench.Measurement, err error) {
	program, err := findPgbench(b.BinDir)
	if err != nil {
		return m, err
	}
	dir, err := os.MkdirTemp(b.dir, "pgbench-")
	if err != nil {
		return m, fmt.Errorf("make a directory for pgbench: %w", err)
	}
	defer os.RemoveAll(dir) // the directory around it is removed anyway
	script := filepath.Join(dir, "order.sql")
	if err := os.WriteFile(script, []byte(pgbenchScript(c.Handler)), 0o644); err != nil {
		return m, fmt.Errorf("write pgbench's script: %w", err)
	}
	config, err := pgx.ParseConfig(b.databases[c.SyncCommit].Database.DSN)
	if err != nil {
		return m, fmt.Errorf("read the database's address: %w", err)
	}
	seconds := 1 + int(math.Ceil((b.Warm + length + 2*c.Handler).Seconds())) // pgbench accepts only whole seconds
	cmd := exec.CommandContext(ctx, program, "-n", "-M", "prepared", "-c", strconv.Itoa(c.Clients), "-j", strconv.Itoa(min(c.Clients, 2)),
		"-T", strconv.Itoa(seconds), "-l", "--log-prefix", filepath.Join(dir, "times"), "-f", script)
	cmd.Env = append(cmd.Environ(), // the password must not be an argument, which every user of the machine can read
		"PGHOST="+config.Host, "PGPORT="+strconv.Itoa(int(config.Port)), "PGUSER="+config.User, "PGPASSWORD="+config.Password,
		"PGDATABASE="+config.Database, "PGOPTIONS="+config.RuntimeParams["options"])
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C in a terminal reaches this program alone, which then stops pgbench
	if out, err := cmd.CombinedOutput(); err != nil {
		return m, fmt.Errorf("pgbench: %w: %.400s", err, bytes.TrimSpace(out))
	}

	// The transactions that ended after the warm-up count.
	all, err := transactions(dir)
	if err != nil {
		return m, err
	}
	from, until := int64(math.MaxInt64), int64(0)
	for _, t := range all {
		from, until = min(from, t.ended), max(until, t.ended)
	}
	if from += int64(b.Warm); from >= until {
		return m, fmt.Errorf("pgbench ended %d transactions, and none after its warm-up of %v; give it longer (--duration)", len(all), b.Warm)
	}
	record := set.Recorder()
	m.Cell = c
	for _, t := range all {
		if t.ended > from {
			m.Keys++
			record.Record(series(c, bench.Winner), t.took)
		}
	}
	record.Flush()
	m.Requests = m.Keys
	m.KeysPerSecond = float64(m.Keys) / time.Duration(until-from).Seconds()
	m.Winner = bench.TimesOf(set.Summary(series(c, bench.Winner)))
	return m, nil
}

// sessionSQL is the look-up with which the server begins each request.
const sessionSQL = "SELECT user_id FROM sessions WHERE token_hash = sha256(convert_to(:uid::text, 'UTF8')) AND expires_at > NOW();\n"

// pgbenchScript has all statements of a request. It sleeps where the handler does: between the claim and the transaction.
func pgbenchScript(handler time.Duration) string {
	const claim = "INSERT INTO idempotency_keys"
	script := strings.Replace(orderSQL, claim, sessionSQL+claim, 1)
	if handler == 0 {
		return script
	}
	pause := fmt.Sprintf("\\sleep %d us\nBEGIN;", handler.Microseconds())
	return strings.Replace(script, "BEGIN;", pause, 1)
}

// transaction is one line of pgbench's log.
type transaction struct {
	ended int64 // nanoseconds since 1970
	took  time.Duration
}

// transactions reads the logs of all of pgbench's threads: client, number, time in µs, script, second and microsecond of the end.
func transactions(dir string) (all []transaction, err error) {
	logs, err := filepath.Glob(filepath.Join(dir, "times.*"))
	if err != nil {
		return nil, fmt.Errorf("look for pgbench's logs: %w", err)
	}
	for _, path := range logs {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("read pgbench's log: %w", err)
		}
		for lines := bufio.NewScanner(f); lines.Scan(); {
			var client, number, took, script, second, micro int64
			if _, err := fmt.Sscan(lines.Text(), &client, &number, &took, &script, &second, &micro); err != nil {
				f.Close()
				return nil, fmt.Errorf("read pgbench's log: line %q: %w", lines.Text(), err)
			}
			all = append(all, transaction{second*int64(time.Second) + micro*int64(time.Microsecond), time.Duration(took) * time.Microsecond})
		}
		f.Close()
	}
	return all, nil
}
