//go:build live

package frameworks_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

func TestEachRightEndpointIsCleanAndEachUsualMistakeIsFound(t *testing.T) {
	idemstorm, err := testbinary.Build()
	if err != nil {
		t.Fatal(err)
	}
	testbinary.LinkNodeModules(t, "express")
	testbinary.LinkNodeModules(t, "nestjs")
	command(t, "nestjs", "node_modules/.bin/tsc")
	command(t, "spring", "./build.sh")
	command(t, "hibernate", "./build.sh")
	command(t, ".", idemstorm, "zoo", "run", "--list", "services.yaml", "--parallel", "2", "--quiet")
}

// command runs a program that must succeed.
func command(t *testing.T, dir string, words ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir = dir
	// Debian's Python and Ruby have the frameworks. Other versions may come first in PATH.
	// A JVM that optimises less starts in half the time.
	cmd.Env = append(os.Environ(), "NO_COLOR=1", "PATH=/usr/bin:"+os.Getenv("PATH"), "PYTHONDONTWRITEBYTECODE=1", "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s in %s: %v\n%s", strings.Join(words, " "), dir, err, out)
	}
}
