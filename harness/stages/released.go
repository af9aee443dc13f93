// Package stages only forwards, to harness/internal/command/stages, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/command/stages].
package stages

import internal "github.com/idemstorm/idemstorm/harness/internal/command/stages"

// Rejudged is a saved test, judged again from the facts of its stages.
type Rejudged = internal.Rejudged

// Rejudge judges the folder of a test again, with the answers that its target file has now. file names that file; ""
// looks for it. Nothing is started, and nothing is written.
func Rejudge(dir, file string) (Rejudged, error) {
	return internal.Rejudge(dir, file)
}

// RejudgeAsRun is Rejudge with what the target file said when the test ran.
func RejudgeAsRun(dir string) (Rejudged, error) {
	return internal.RejudgeAsRun(dir)
}

// Options say what to test. Target, File, Out and Seed are required.
type Options = internal.Options

// Test is a test whose stages are planned.
type Test = internal.Test

// New plans a test. It refuses a choice of stages that does not fit the target.
func New(o Options) (*Test, error) {
	return internal.New(o)
}

// RouteTime bounds each route, and the recording, of a test without a time of its own.
const RouteTime = internal.RouteTime
