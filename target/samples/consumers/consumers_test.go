//go:build live

// Package consumers_test holds the example consumers to the verdicts that docs/guides/messages.md promises.
package consumers_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// mistakes have a part of their cause.
var mistakes = []struct{ name, cause string }{
	{"no-deduplication", "The message was delivered again"},
	{"check-then-act", "Both deliveries found nothing in handled"},
	{"ack-before-commit", "only after its work is committed"},
	{"publish-before-commit", "The fault undid that work, but not the message"},
}

// pair is a consumer with a mistake, which must be found with its cause. Without a mistake, it must pass.
type pair struct{ file, mistake, cause string }

func (p pair) String() string { return p.file + "/" + cmp.Or(p.mistake, "correct") }

// givenUpAfter ends a test that hangs.
const givenUpAfter = 10 * time.Minute

// test runs idemstorm test, and returns what it has printed. The error says how its verdict is wrong.
func (p pair) test(ctx context.Context, idemstorm, out, temporary string, flags ...string) (shown []byte, _ error) {
	ctx, cancel := context.WithTimeout(ctx, givenUpAfter)
	defer cancel()
	cmd := exec.CommandContext(ctx, idemstorm, append([]string{"test", "--verbose", p.file, "--out", out}, flags...)...)
	cmd.Env = append(os.Environ(), "NO_COLOR=1", "TMPDIR="+temporary, "MISTAKE="+p.mistake, "PYTHONDONTWRITEBYTECODE=1")
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, time.Minute
	shown, err := cmd.CombinedOutput()
	exit := 1
	if p.mistake == "" {
		exit = 0
	}
	switch text := strings.Join(strings.Fields(string(shown)), " "); {
	case cmd.ProcessState == nil:
		return shown, err
	case cmd.ProcessState.ExitCode() != exit:
		return shown, fmt.Errorf("exit code %d, want %d", cmd.ProcessState.ExitCode(), exit)
	case !strings.Contains(text, p.cause):
		return shown, fmt.Errorf("the cause lacks %q", p.cause)
	case strings.Contains(text, " request"):
		return shown, errors.New("it speaks of a request")
	}
	return shown, nil
}

// prepare builds idemstorm and installs the packages of the examples in JavaScript.
func prepare(t *testing.T) (idemstorm string) {
	testbinary.LinkNodeModules(t, "node")
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	return idemstorm
}

// examples are the target files that test a message.
func examples(t *testing.T) (files []string) {
	found, _ := filepath.Glob("*/*.yaml") // the pattern is valid
	for _, file := range found {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte("\nmessage:")) {
			files = append(files, file)
		}
	}
	return files
}

func TestABrokenAndACorrectConsumerGetTheirVerdicts(t *testing.T) {
	idemstorm, lost := prepare(t), mistakes[2]
	for _, p := range []pair{{"node/sqs.yaml", lost.name, lost.cause}, {file: "node/kafka.yaml"}} {
		t.Run(p.String(), func(t *testing.T) {
			t.Parallel()
			out := t.TempDir()
			if shown, err := p.test(t.Context(), idemstorm, out, os.TempDir(), "--only", "explore,crash-points"); err != nil {
				t.Errorf("%v:\n%s", err, shown)
			}
			if facts, err := exec.Command("gzip", "-dc", filepath.Join(out, "check", "effects.json.gz")).Output(); !bytes.Contains(facts, []byte(`"varied"`)) {
				t.Errorf("the check has not tried another amount: %v", err)
			}
		})
	}
}

func TestAConsumerThatRetriesInPlaceGetsItsDatabaseBack(t *testing.T) {
	t.Parallel()
	explore := exec.CommandContext(t.Context(), prepare(t), "explore", "node/kafka_in_place.yml",
		"--crash-points", "--fault", "kill-postgres", "--out", t.TempDir())
	if shown, err := explore.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, shown)
	}
}

func TestThePageShowsATestedFileAndAllAreShort(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/messages.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := false
	for _, file := range examples(t) {
		text, _ := os.ReadFile(file) // it was just read
		if shown = shown || bytes.Contains(page, text); bytes.Count(text, []byte("\n")) > 12 {
			t.Errorf("%s has more than 12 lines", file)
		}
	}
	if !shown {
		t.Error("docs/guides/messages.md shows none of the target files")
	}
}
