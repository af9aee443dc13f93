package harness

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// CheckTarget starts the target or connects to it, sends a few requests, and reads the evidence. It calls say for everything that works or fails. dir
// takes logs. An error means that the target could not be started or reached, or that the target file does not fit it.
func CheckTarget(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string, say func(CheckNote)) (err error) {
	return preflight.CheckTarget(ctx, postgres, t, dir, say)
}

// MeasureLockLifetime finds out how long a claim is respected after its worker has stopped. It holds requests at some of their statements, and sends each
// again until one is no longer refused. The remark is what to write into the target file.
func MeasureLockLifetime(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string) (remark CheckNote, err error) {
	return preflight.MeasureLockLifetime(ctx, postgres, t, dir)
}

// CheckNote is one line of the result of CheckTarget.
type CheckNote = preflight.CheckNote

// CheckNoteKind says what a remark means.
type CheckNoteKind = preflight.CheckNoteKind

// The kinds of remarks.
const (
	Works    = preflight.Works
	Fails    = preflight.Fails
	Unjudged = preflight.Unjudged
	Broken   = preflight.Broken
)
