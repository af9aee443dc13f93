// Command neighbours measures which mistakes of a small wallet service are found by whom: by k6, which looks at answers; by a look at the rows after the
// same load; by PostgreSQL's isolationtester, if somebody writes the statements down; and by Idemstorm. neighbours.sh runs it.
//
// Usage: neighbours IDEMSTORM K6 WALLET
//
// IDEMSTORM and K6 are programs, and WALLET is a copy of target/cases/services/wallet with the built service.
package main

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// pairs is how many pairs of equal requests k6 sends, each under a key of its own.
const pairs = 2000

// mistakes are the cases; "" is the right service. Each has the command of Idemstorm that is meant for it.
var mistakes = []struct {
	name, what string
	find       []string
}{
	{"", "none", []string{"run", "race"}},
	{"check-then-insert", "looks for the key, pays, and then saves the key", []string{"run", "race"}},
	{"lock-in-memory", "the lock counts in one process only", []string{"run", "race"}},
	{"unlocked-before-commit", "unlocks the key before the commit", []string{"explore"}},
	{"balance-read-then-written", "two payments read the same balance", []string{"run", "race"}},
	{"duplicate-told-insufficient-fund", "tells a duplicate that there is no money, although it was paid", []string{"run", "race"}},
	{"answer-saved-after-commit", "dies between the payment and the key: the retry pays again", []string{"explore", "--crash-points", "--fault", "kill-server"}},
	{"payee-ignored", "replays the answer to a request for another payee", []string{"run", "answers"}},
}

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: neighbours IDEMSTORM K6 WALLET")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "neighbours:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, idemstorm, k6, wallet string) (err error) {
	file := filepath.Join(wallet, "wallet.yaml")
	service, err := target.Load(file)
	if err != nil {
		return err
	}
	postgres, err := testbed.OpenPostgres(ctx, testbed.PostgresOptions{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, postgres.Close()) }()
	fmt.Printf("| mistake | k6: wrong answers | the same load: wrong rows | isolationtester: wrong orders | Idemstorm |\n|---|--:|--:|--:|---|\n")
	for _, mistake := range mistakes {
		if err := os.Setenv("BUG", mistake.name); err != nil { // the service inherits it
			return err
		}
		answers, rows, err := runK6(ctx, postgres, service, k6, wallet)
		if err != nil {
			return fmt.Errorf("%s: %w", mistake.what, err)
		}
		orders, err := inIsolation(ctx, postgres, mistake.name)
		if err != nil {
			return fmt.Errorf("%s: %w", mistake.what, err)
		}
		began := time.Now()
		cmd := exec.CommandContext(ctx, idemstorm, append(mistake.find, file, "--out", filepath.Join(wallet, "runs", mistake.name))...)
		found := "passed"
		if out, err := cmd.CombinedOutput(); cmd.ProcessState == nil || cmd.ProcessState.ExitCode() > 1 {
			return fmt.Errorf("%s: %w\n%s", mistake.what, err, out)
		} else if err != nil {
			found = "found"
		}
		fmt.Printf("| %s | %d of %d | %d | %s | %s in %.0f s: `%s` |\n", mistake.what, answers, pairs, rows, orders, found, time.Since(began).Seconds(), strings.Join(mistake.find, " "))
	}
	return nil
}

//go:embed isolation
var specs embed.FS

// inIsolation lets isolationtester run the statements of a mistake in all orders, and counts those after which the rows are wrong. It returns "–" for a mistake
// that does not lie in the statements.
func inIsolation(ctx context.Context, postgres *testbed.Postgres, mistake string) (wrong string, err error) {
	spec, err := specs.ReadFile("isolation/" + cmp.Or(mistake, "none") + ".spec")
	if errors.Is(err, fs.ErrNotExist) {
		return "–", nil
	}
	if err != nil {
		return "", err
	}
	folder, err := exec.CommandContext(ctx, "pg_config", "--pkglibdir").Output()
	if err != nil {
		return "", fmt.Errorf("pg_config: %w", err)
	}
	db, err := postgres.NewDatabase(ctx)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, db.Drop(ctx)) }()
	tester := exec.CommandContext(ctx, filepath.Join(strings.TrimSpace(string(folder)), "pgxs/src/test/isolation/isolationtester"), db.DSN)
	tester.Stdin = bytes.NewReader(spec)
	out, err := tester.Output()
	if err != nil {
		return "", fmt.Errorf("isolationtester: %w", err)
	}
	return fmt.Sprintf("%d of %d", bytes.Count(out, []byte("\nWRONG")), bytes.Count(out, []byte("\nstarting permutation"))), nil
}

// runK6 starts the service with two processes, and lets k6 send each request to both of them at the same time. It counts the pairs with an answer that is
// no success or differs from the other one, and the rows that must not be there.
func runK6(ctx context.Context, postgres *testbed.Postgres, service target.Target, k6, dir string) (answers, rows int, err error) {
	service, err = service.With(target.Settings{}, "")
	if err != nil {
		return 0, 0, err
	}
	bed, err := testbed.Open(ctx, testbed.Options{Target: service, Dir: dir, Postgres: postgres, Replicas: 2, Direct: true})
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, bed.Close(ctx)) }()
	script, summary := filepath.Join(dir, "k6.js"), filepath.Join(dir, "k6.json")
	if err := os.WriteFile(script, fmt.Appendf(nil, `import http from "k6/http";
import { check } from "k6";
export const options = { vus: 8, iterations: %d };
export default function () {
  const headers = { "Content-Type": "application/json", "Authorization": "Bearer ann", "Idempotency-Key": "pair-" + __VU + "-" + __ITER };
  const request = (url) => ["POST", url + "/payments", '{"payee": "shop", "cents": 5}', { headers }];
  const [first, second] = http.batch(%s.map(request));
  check(null, { "both succeed with the same answer": () => first.status === 201 && second.status === 201 && first.body === second.body });
}
`, pairs, quoted(bed.URLs())), 0o600); err != nil {
		return 0, 0, err
	}
	if out, err := exec.CommandContext(ctx, k6, "run", "--quiet", "--no-usage-report", "--address", "", "--summary-export", summary, script).CombinedOutput(); err != nil {
		return 0, 0, fmt.Errorf("k6: %w\n%s", err, out)
	}
	text, err := os.ReadFile(summary)
	if err != nil {
		return 0, 0, err
	}
	var result struct {
		Metrics struct {
			Checks struct{ Passes, Fails int }
		}
	}
	if err := json.Unmarshal(text, &result); err != nil {
		return 0, 0, fmt.Errorf("k6's summary: %w", err)
	}
	if sum := result.Metrics.Checks; sum.Passes+sum.Fails != pairs {
		return 0, 0, fmt.Errorf("k6 checked %d pairs of %d", sum.Passes+sum.Fails, pairs)
	}
	conn, err := pgx.Connect(ctx, bed.EvidenceDSN())
	if err != nil {
		return 0, 0, err
	}
	defer conn.Close(ctx)
	err = conn.QueryRow(ctx, `SELECT (SELECT count(*) FROM (SELECT FROM payments GROUP BY payer, key HAVING count(*) > 1) twice)
		+ (SELECT count(*) FROM accounts WHERE cents <> opening - (SELECT coalesce(sum(cents), 0) FROM payments WHERE payer = owner))`).Scan(&rows)
	return result.Metrics.Checks.Fails, rows, err
}

func quoted(list []string) string {
	text, _ := json.Marshal(list) // strings always have a JSON form
	return string(text)
}
