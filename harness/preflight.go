package harness

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// CheckTarget starts the target or connects to it, sends a few requests, and reads the evidence. It calls say for everything that works or fails. dir
// takes logs. An error means that the target could not be started or reached, or that the target file does not fit it.
func CheckTarget(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string, say func(CheckNote)) (err error) {
	_, err = CheckAndPropose(ctx, postgres, t, dir, say)
	return err
}

// CheckAndPropose is CheckTarget that also returns a declaration for each place whose behaviour is ambiguous.
func CheckAndPropose(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string, say func(CheckNote)) (list []Proposal, err error) {
	l := preflight.Listener{Say: func(note CheckNote) { say(Redact(t, note)) }, Propose: func(p Proposal) { list = append(list, p) }}
	err = preflight.CheckTarget(ctx, pool.One(postgres), nil, t, operation.Waits{}, dir, l)
	return list, t.Redactor().Error(errors.Join(err, t.Redactor().Logs(dir)))
}

// Declare adds proposals to a target file. Its comments and its layout stay.
func Declare(file string, proposals []Proposal) error {
	var fixes []verdict.Fix
	for _, p := range proposals {
		fixes = append(fixes, verdict.Fix{Field: p.Field, Value: p.Place, List: true})
	}
	return preflight.Declare(file, fixes...)
}

// Answer writes the answer to a question into a target file. Its comments and its layout stay.
func Answer(file string, fix verdict.Fix) error { return preflight.Declare(file, fix) }

// Proposal is a declaration for a place whose behaviour does not tell whether it is an effect.
type Proposal = preflight.Proposal

// MeasureLockLifetime finds out how long a claim is respected after its worker has stopped. It holds requests at some of their statements, and sends each
// again until one is no longer refused. The remark is what to write into the target file.
func MeasureLockLifetime(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string) (remark CheckNote, err error) {
	remark, err = preflight.MeasureLockLifetime(ctx, postgres, t, dir)
	return Redact(t, remark), t.Redactor().Error(errors.Join(err, t.Redactor().Logs(dir)))
}

// CheckNote is one line of the result of CheckTarget.
type CheckNote = preflight.CheckNote

// CheckNoteKind says what a remark means.
type CheckNoteKind = preflight.CheckNoteKind

// The kinds of remarks.
const (
	Works     = preflight.Works
	Fails     = preflight.Fails
	Unjudged  = preflight.Unjudged
	Broken    = preflight.Broken
	Conflicts = preflight.Conflicts
)
