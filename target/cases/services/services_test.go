//go:build live

// Package services_test holds Idemstorm to known verdicts: the right services in this folder are never accused, and each mistake is found.
package services_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// within bounds one command, also on a busy machine.
const within = time.Hour

// Few keys are enough here, and one mistake for each way of finding it and each invariant. make zoo tests the others.
func TestEachMistakeIsFoundForItsReasonAndTheRightServicesAreClean(t *testing.T) {
	dir, idemstorm := install(t)
	list, err := os.ReadFile("services.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`scenario: (\[?)race`).ReplaceAllString(string(list), "scenario: ${1}few-keys.yaml")

	// A file as target init writes it, with the two lines that this service needs, must show the worst answer that a duplicate can get.
	answers := []string{"wallet", "./wallet", "", "/payments", `{"payee": "shop", "cents": {{number:1-9}}}`, "", "", "SELECT id, key FROM payments"}
	created := command(t, dir, strings.Join(answers, "\n")+"\n", idemstorm, "target", "init", "--ask")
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

	args := []string{"zoo", "run", "--list", "services.yaml", "--parallel", "2", "--quiet"}
	seen := map[string]bool{}
	for _, service := range regexp.MustCompile(`target: (\w+)/(\w+)\.yaml(?:, env: \{BUG: ([a-z0-9-]+)\}(.+?)(?:, because:.*)?\})?`).FindAllStringSubmatch(text, -1) {
		file, bug, found := service[2], service[3], service[4]
		switch {
		case bug == "" && file == "wallet": // another test takes it through all stages
		case bug == "":
			args = append(args, file)
		case !seen[bug] && !seen[found] || file == "init" || file == "evidence":
			args = append(args, file+"-"+bug)
			seen[found] = true
		}
		seen[bug] = true
	}
	command(t, dir, "", idemstorm, args...)
}

// install copies the services to a new folder and builds them there.
func install(t *testing.T) (dir, idemstorm string) {
	t.Helper()
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"*.yaml", "wallet/*.yaml", "wallet/*.sql", "tickets/*.yaml", "shop/*.yaml", "shop/*.sql", "shop/*.js", "shop/*.json"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no files %s: %v", pattern, err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err == nil {
				err = os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o755)
			}
			if err == nil {
				err = os.WriteFile(filepath.Join(dir, file), text, 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, service := range []string{"wallet", "tickets"} {
		if err := testbinary.BuildService(service, filepath.Join(dir, service, service)); err != nil {
			t.Fatal(err)
		}
	}
	testbinary.LinkNodeModules(t, filepath.Join(dir, "shop"))
	return dir, idemstorm
}

// command runs a program that must succeed, and returns its standard output.
func command(t *testing.T, dir, in, name string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "NO_COLOR=1")
	cmd.Stdin = strings.NewReader(in)
	var out, problems bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &problems
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %s: %v\n%s%s", name, strings.Join(args, " "), err, &out, &problems)
	}
	return out.String()
}
