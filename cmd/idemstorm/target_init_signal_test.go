package main

import (
	"context"
	"io"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestASignalEndsInitWhileItStillReads(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	endless, writer := io.Pipe()
	defer writer.Close()
	cmd := newTargetInitCommand()
	cmd.SetIn(endless)
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{"--ask"})
	if err := cmd.ExecuteContext(ctx); exitcode.Of(err) != verdict.ExitInconclusive {
		t.Error(err)
	}
}
