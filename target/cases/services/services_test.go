//go:build live

// Package services_test holds Idemstorm to known verdicts: the right services in this folder are never accused, and each mistake is found.
package services_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

// fewServices has the scenarios, the fault and the kinds of target file that other tests of CI hardly give to a real service.
// sweep_test.go has a mistake of services.yaml for each way of finding it and each invariant.
const fewServices = `services:
  - {target: tickets/tickets.yaml, scenario: [redis-outage, redis-forgets, lock-expires]}
  - {target: tickets/tickets.yaml, env: {BUG: fails-open}, scenario: redis-outage, expect: at-most-once}
  - {target: tickets/tickets.yaml, env: {BUG: answer-after-commit}, scenario: redis-forgets, expect: at-most-once}
  - {target: tickets/tickets.yaml, env: {BUG: lock-outlived}, scenario: lock-expires, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: new-charge-for-each-attempt}, scenario: errors, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: key-expires-too-soon}, scenario: late-retry.yaml, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: missing-key-is-a-key}, scenario: answers, expect: answer-missing_key}
  - {target: wallet/wallet.yaml, env: {BUG: error-kept}, crash_points: ["40001"], expect: recovers}
  - {target: wallet/evidence.yaml, scenario: few-keys.yaml}
  - {target: wallet/evidence.yaml, env: {BUG: debit-outside-transaction}, explore: true, expect: always}
  - {target: wallet/init.yaml, env: {BUG: duplicate-told-insufficient-fund}, explore: true, expect: executed-not-refused}
`

func TestAFewMistakesAreFoundForTheirReasonAndTheRightServicesAreClean(t *testing.T) {
	runList(t, fewServices)
}

// runList expects the verdicts that a list states for the named services, or for all. It may use wallet/init.yaml.
func runList(t *testing.T, list string, names ...string) {
	t.Helper()
	dir := cases.Install(t)

	// A file as target init writes it, with the two lines that this service needs, must show the worst answer that a duplicate can get.
	answers := []string{"wallet", "./wallet", "", "/payments", `{"payee": "shop", "cents": {{number:1-9}}}`, "", "", "SELECT id, key FROM payments"}
	created := initTarget(t, dir, answers)
	created = regexp.MustCompile(`(?m)^# schema: .*`).ReplaceAllString(created, "schema: {file: schema.sql}")
	created = regexp.MustCompile(`(?m)^# auth: .*`).ReplaceAllString(created, "auth: {Authorization: Bearer ann}")
	if err := os.WriteFile(filepath.Join(dir, "wallet/init.yaml"), []byte(created), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "services.yaml"), []byte(list), 0o644); err != nil {
		t.Fatal(err)
	}

	args := append([]string{"idemstorm", "zoo", "run", "--list", "services.yaml", "--parallel", "2", "--quiet"}, names...)
	cases.Run(t, dir, []string{"NO_COLOR=1"}, args...).Expect(t, 0)
}

// initTarget answers the questions of target init, and returns the file that it prints.
func initTarget(t *testing.T, dir string, answers []string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	cmd := cases.Command(ctx, dir, []string{"NO_COLOR=1"}, cases.Program(t), "target", "init", "--ask")
	cmd.Stdin, cmd.Stderr = strings.NewReader(strings.Join(answers, "\n")+"\n"), t.Output()
	file, err := cmd.Output()
	if err != nil {
		t.Fatalf("target init: %v\n%s", err, file)
	}
	return string(file)
}
