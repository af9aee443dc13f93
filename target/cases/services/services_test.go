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

// Few keys are enough here, and one mistake for each way of finding it and each invariant. make zoo tests the others.
func TestEachMistakeIsFoundForItsReasonAndTheRightServicesAreClean(t *testing.T) {
	dir := cases.Install(t)
	list, err := os.ReadFile("services.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`scenario: (\[?)race`).ReplaceAllString(string(list), "scenario: ${1}few-keys.yaml")

	// A file as target init writes it, with the two lines that this service needs, must show the worst answer that a duplicate can get.
	answers := []string{"wallet", "./wallet", "", "/payments", `{"payee": "shop", "cents": {{number:1-9}}}`, "", "", "SELECT id, key FROM payments"}
	created := initTarget(t, dir, answers)
	created = regexp.MustCompile(`(?m)^# schema: .*`).ReplaceAllString(created, "schema: {file: schema.sql}")
	created = regexp.MustCompile(`(?m)^# auth: .*`).ReplaceAllString(created, "auth: {Authorization: Bearer ann}")
	if err := os.WriteFile(filepath.Join(dir, "wallet/init.yaml"), []byte(created), 0o644); err != nil {
		t.Fatal(err)
	}
	text += "  - {target: wallet/init.yaml, env: {BUG: duplicate-told-insufficient-fund}, scenario: race, explore: true, expect: executed-not-refused}\n"
	text += "  - {target: wallet/init.yaml, env: {BUG: debit-outside-transaction}, crash_points: [cut-before], expect: at-most-once}\n"
	if err := os.WriteFile(filepath.Join(dir, "services.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	args := []string{"idemstorm", "zoo", "run", "--list", "services.yaml", "--parallel", "2", "--quiet"}
	seen := map[string]bool{}
	for _, service := range regexp.MustCompile(`target: (\w+)/(\w+)\.yaml(?:, env: \{BUG: ([a-z0-9-]+)\}(.+?)(?:, because:.*)?\})?`).FindAllStringSubmatch(text, -1) {
		file, bug, found := service[2], service[3], service[4]
		switch {
		case bug == "" && file == "wallet": // cases.yaml takes it through all stages
		case bug == "":
			args = append(args, file)
		case !seen[bug] && !seen[found] || file == "init" || file == "evidence":
			args = append(args, file+"-"+bug)
			seen[found] = true
		}
		seen[bug] = true
	}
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
