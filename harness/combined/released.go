// Package combined only forwards, to harness/internal/judge/combined, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/judge/combined].
package combined

import (
	internal "github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// StageChange is one stage in two tests.
type StageChange = internal.StageChange

// Comparison is what changed from one test to another, stage by stage.
type Comparison = internal.Comparison

// Compare compares the stages that neither test has left out.
func Compare(a, b Result) (c Comparison) {
	return internal.Compare(a, b)
}

// File is the name of a test's own file in its folder.
const File = internal.File

// Schema is the version of that file.
const Schema = internal.Schema

// Saved is the content of test.json.
type Saved = internal.Saved

// Source says where the target file was, and what it said when the test ran. Its paths are relative, with slashes.
type Source = internal.Source

// Load reads the test.json of a folder. It leaves the results of the stages in their folders.
func Load(dir string) (s Saved, err error) {
	return internal.Load(dir)
}

// Verdict is the judgement of a whole test.
type Verdict = internal.Verdict

// StageVerdict is the judgement of one stage.
type StageVerdict = internal.StageVerdict

// Finding is the first violation of a check in a stage.
type Finding = internal.Finding

// Question is a question with the stages that ask it.
type Question = internal.Question

// Result is what the stages of a test have found.
type Result = internal.Result

// Depth says how much a test does.
type Depth = internal.Depth

// The depths of a test.
const (
	Short    = internal.Short
	Thorough = internal.Thorough
)

// Stage is one part of a test. Its own files are in the folder of its name. Without a result it is inconclusive.
type Stage = internal.Stage

// Tier says when a stage runs. All routes have one tier before any has the next. 0 is that of a test of an earlier release.
type Tier = internal.Tier

// Whole names the stage that does the work of a stage in a test that is not short.
func Whole(stage string) string {
	return internal.Whole(stage)
}

// Skipped is the NotRun of a stage that the user has left out.
const Skipped = internal.Skipped

// OnlyThorough is the NotRun of a stage that a short test leaves out.
const OnlyThorough = internal.OnlyThorough

// Kind says which result a stage has.
type Kind = internal.Kind

// The kinds of results.
const (
	Orders     = internal.Orders
	Crashes    = internal.Crashes
	Run        = internal.Run
	Variations = internal.Variations
)

// Route is one of several routes of a test.
type Route = internal.Route

// RouteVerdict is the judgement of one route.
type RouteVerdict = internal.RouteVerdict

// AcceptedAt leaves out what is accepted only at other routes.
func AcceptedAt(all []target.Accepted, route Route) []target.Accepted {
	return internal.AcceptedAt(all, route)
}
