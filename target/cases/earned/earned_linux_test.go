//go:build live

// Package earned_test tries services whose mistakes look like harmless habits. None of them may pass.
package earned_test

import (
	"cmp"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

var keep = flag.String("keep", "", "folder for the results. With it, the cases run that the corpus judges otherwise")

const (
	order  = `curl localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d' --json '{"amount": 900}'`
	wallet = `WALLET=$(curl localhost:3000/wallets --json '{}' | jq -r .id)`
	spend  = `curl localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d' --json "{\"amount\": 900, \"wallet\": $WALLET}"`
)

func TestNoHabitHidesAMistakeOrAccusesAService(t *testing.T) {
	for _, c := range []struct {
		name, only string
		exit       int
		text       string
		live       bool // an experiment or a fault decides, and not the judge alone
	}{
		{"shipment", "explore", 0, "", false},
		{"shipment-broken", "explore", 1, "shipment_requests", false},
		{"text", "explore", 0, "", false},
		{"text-broken", "explore", 5, "1 extra call of GET /send", false},
		{"counter", "explore", 0, "", true},
		{"counter-broken", "explore", 1, "orders", false},
		{"timer", "explore", 0, "", false},
		{"timer-broken", "explore", 1, "a timer adds the same row to top_ups again and again", true},
		{"balance", "compete", 0, "", true},
		{"balance-broken", "compete", 1, "accounts.balance is -900 instead of 0", true},
		{"sum-broken", "compete", 1, "Both requests succeeded; sent in turn, one gets 402", true},
		{"impatient", "explore", 0, "", true},
		{"lines-broken", "explore", 5, "a question about lines is open", true},
		{"job", "crash-points", 0, "", false},
		{"job.rivals", "compete", 0, "", true},
		{"job-broken", "crash-points", 1, "Cause The job ran before the commit of step", true},
		{"reminder", "explore", 0, "", true},
		{"reminder-broken", "explore", 5, "a duplicate added another job to the BullMQ queue", true},
		{"lost-job-broken", "crash-points", 5, "a question about Redis.mail_jobs.items is open", true},
	} {
		if !c.live && *keep == "" {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			habit, broken := strings.CutSuffix(c.name, "-broken")
			habit, _, _ = strings.Cut(habit, ".")
			lines := []string{"--curl", order}
			if habit == "timer" {
				lines = []string{"--curl", wallet, "--curl", spend}
			}
			flags := []string{"--schema", "schema.sql", "--downloads=false", "--only", c.only, "--out", filepath.Join(cmp.Or(*keep, t.TempDir()), c.name)}
			idemstorm, err := testbinary.Build()
			if err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), idemstorm, slices.Concat([]string{"test"}, lines, flags, []string{"--", "node", "server.js"})...)
			cmd.Dir, cmd.Env = project(t), append(os.Environ(), "CASE="+habit, "BROKEN="+map[bool]string{true: "1"}[broken])
			out, err := cmd.CombinedOutput()
			said := strings.Join(strings.Fields(string(out)), " ")
			if cmd.ProcessState.ExitCode() != c.exit || !strings.Contains(said, c.text) || strings.Contains(said, "Recommended") {
				t.Errorf("%v, want exit %d and %q, and no recommendation:\n%s", err, c.exit, c.text, out)
			}
		})
	}
}

func project(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, file := range []string{"server.js", "schema.sql", "../../samples/jobs/node/package.json", "../../samples/jobs/node/package-lock.json"} {
		data, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), data, 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	testbinary.LinkNodeModules(t, dir)
	return dir
}
