// Package harness only forwards, to internal/probe/run, internal/probe/exploration, internal/probe/preflight and internal/probe/variation.
// It has the entry points that run scenarios, explorations and variations, and check target files.
package harness

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Run runs a scenario and judges it. Each stage saves its facts in o.Dir, and the verdict follows from these files alone; the caller saves the
// verdict. If ctx ends early, the run is judged by the facts that exist, and the verdict says that the run was interrupted. An error means that there
// is nothing to judge.
func Run(ctx context.Context, postgres *testbed.Postgres, o Options) (verdict.Run, error) {
	return run.Run(ctx, postgres, o)
}

// Judge judges a run directory from its files alone, and returns the run with its verdict. It writes nothing. Damaged files are judged as far as
// they can be read: such a verdict is partial, says so, and is never held.
func Judge(dir string) (verdict.Run, error) {
	return run.Judge(dir)
}

// Merge makes one run of its shares. It reads the evidence once, now that all have been sent, and judges them together. o needs only the target, the directory
// and how to show progress.
func Merge(ctx context.Context, o Options, dirs []string) (out verdict.Run, err error) {
	return run.Merge(ctx, o, dirs)
}

// CheckShared refuses services that several machines cannot load at the same time.
func CheckShared(t target.Target) error {
	return run.CheckShared(t)
}

// Intact reports whether a file is as the run left it. Runs of older versions have no digests, and their files count as intact.
func Intact(dir string, saved verdict.Run, name string) bool {
	return run.Intact(dir, saved, name)
}

// Environment describes this machine and, if dsn is not empty, its database, so that results can be compared with those of other machines. The disk
// is timed only if the database server is ours.
func Environment(ctx context.Context, dsn string, ours bool) ([]verdict.Fact, error) {
	return run.Environment(ctx, dsn, ours)
}

// Version names this build: module version and revision where the build knows them.
func Version() string {
	return run.Version()
}

// Quote quotes an argument for a shell if necessary.
func Quote(arg string) string {
	return run.Quote(arg)
}

// Options describe one run of one scenario.
type Options = run.Options

// Send is loadgen.Run for a plan that can be shared out.
type Send = run.Send

// Progress shows how far a run is.
type Progress = run.Progress

// Counter is a source of evidence that the caller of Run reads itself, such as a Go test that counts in memory. Its name is one of the target's
// Evidence.Counted.
type Counter = service.Counter

// Names are the names under which executions of a run may be found, each once.
type Names = service.Names

// Names of the files in a run directory, beside the logs of the servers.
const (
	FileScenario = run.FileScenario
	FileContract = run.FileContract
	FilePlan     = run.FilePlan
	FileHistory  = run.FileHistory
	FileEvidence = run.FileEvidence
	FileLatency  = run.FileLatency
)

// Errors that callers tell apart: a seed gives another plan, a directory holds only a share of a run, and a target file does
// not fit its service.
var (
	ErrOtherPlan  = run.ErrOtherPlan
	ErrShare      = run.ErrShare
	ErrTargetFile = service.ErrTargetFile
)
