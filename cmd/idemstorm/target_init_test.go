package main

import (
	"context"
	"io"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestASignalEndsInitWhileItReads(t *testing.T) {
	ctx, signal := context.WithCancel(t.Context())
	signal()
	silent, end := io.Pipe()
	defer end.Close()
	cmd := newTargetInitCommand()
	cmd.SetIn(silent)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{"--ask"})
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	if err := cmd.ExecuteContext(ctx); exitcode.Of(err) != verdict.ExitInconclusive {
		t.Errorf("%v, want the exit code of an interruption", err)
	}
}
