// Package invariant only forwards, to harness/internal/judge/invariant, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/judge/invariant].
package invariant

import (
	"github.com/idemstorm/idemstorm/harness/internal/base/stats"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	internal "github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
)

// Input is everything that a verdict follows from. Operations and Events may be ranged over more than once; of what they yield, only strings are kept
// beyond the iteration.
type Input = internal.Input

// Limits are the bounds that a scenario may choose. Zero values take the defaults.
type Limits = internal.Limits

// Judge gives the verdict of one run: every invariant of Invariants, in that order. JudgeGates judges latency.
func Judge(in Input) verdict.Verdict {
	return internal.Judge(in)
}

// JudgeEffects judges a comparison of effects by itself.
func JudgeEffects(c effect.Comparison) Judgement {
	return internal.JudgeEffects(c)
}

// FaultsWithoutEffect lists the faults of a run that the history does not prove to have struck anything, each in a sentence: what held in such a fault was
// not put to the test. It reads the fault table, so it comes after Summarize. Of a run that was stopped nothing is expected.
func FaultsWithoutEffect(run verdict.Run) (list []string) {
	return internal.FaultsWithoutEffect(run)
}

// Gate is a latency limit as a scenario file writes it.
type Gate = internal.Gate

// JudgeGates compares summaries with limits. A gate fails when the whole 95 % interval lies above its limit, holds when the whole interval
// lies within it, and is inconclusive in between or without the samples.
func JudgeGates(gates []Gate, summaries []stats.Summary) (list []verdict.Gate) {
	return internal.JudgeGates(gates, summaries)
}

// JudgeLatency sets the gates of a run that JudgeRun has judged, from its summaries alone. If requests left late, the
// service did not get the planned load, so no gate passes or fails.
func JudgeLatency(gates []Gate, run *verdict.Run) {
	internal.JudgeLatency(gates, run)
}

// Invariant is one line of contract section 8.
type Invariant = internal.Invariant

// Invariants are judged in every run. They stand in the order of the report: those that cost money first. To add one, write its file and its test, and
// add its line here.
var Invariants = *internal.Invariants

// EvidenceKind is a kind of evidence.
type EvidenceKind = internal.EvidenceKind

// The kinds of evidence.
var (
	NeedExecutions = internal.NeedExecutions
	NeedOrders     = internal.NeedOrders
	NeedAudits     = internal.NeedAudits
	NeedReplays    = internal.NeedReplays
	NeedRecords    = internal.NeedRecords
	NeedAccounts   = internal.NeedAccounts
	NeedBacking    = internal.NeedBacking
	NeedCounters   = internal.NeedCounters
	NeedResources  = internal.NeedResources
	NeedSearch     = internal.NeedSearch
)

// IDs names every invariant, in the order of the report.
func IDs() (ids []string) {
	return internal.IDs()
}

// AllIDs lists the names that a scenario may claim: IDs, and those about the situations and the evidence of a target.
func AllIDs() (ids []string) {
	return internal.AllIDs()
}

// Minor reports whether a violation of an invariant costs no money.
func Minor(id string) bool {
	return internal.Minor(id)
}

// Known reports whether an invariant of that name is judged.
func Known(id string) bool {
	return internal.Known(id)
}

// Loss is a weakened durability that a scenario states: of what was acknowledged, the last before one fault struck may be gone
// afterwards. The zero value states nothing, and then every acknowledged commit must survive everything.
type Loss = internal.Loss

// Level is one figure of what servers hold.
type Level = internal.Level

// OverLimit lists the figures that have not returned to their level from before.
func OverLimit(before, after *evidence.Resources) []Level {
	return internal.OverLimit(before, after)
}

// Judgement is what the rules say about a schedule, a crash point, or an exploration as a whole.
type Judgement = internal.Judgement

// ScheduleFacts are everything that the judgement of one schedule or crash point follows from.
type ScheduleFacts = internal.ScheduleFacts

// JudgeSchedule judges a schedule or a crash point by the rules of every run. controls may be nil without Changes.
func JudgeSchedule(c contract.Contract, controls *effect.Model, f ScheduleFacts) (j Judgement) {
	return internal.JudgeSchedule(c, controls, f)
}

// AnsweredUnsaved is the violation of a request that was answered with success before its work was saved.
func AnsweredUnsaved(status int) schedule.Violation {
	return internal.AnsweredUnsaved(status)
}

// Serializable and SerialAnswers are the names of what a schedule violates that ends like no serial order.
const (
	Serializable  = internal.Serializable
	SerialAnswers = internal.SerialAnswers
)

// JudgeSerial compares the end of a schedule with those of the serial orders. names are those of the requests.
func JudgeSerial(orders *serial.Orders, end serial.End, names []string) (schedule.Comparison, []schedule.Violation) {
	return internal.JudgeSerial(orders, end, names)
}

// ExplorationFacts are the facts of an exploration that belong to no single schedule.
type ExplorationFacts = internal.ExplorationFacts

// JudgeExploration judges what no single schedule shows.
func JudgeExploration(f ExplorationFacts) (j Judgement) {
	return internal.JudgeExploration(f)
}

// Summarize reads the history once more and fills what a report shows beside run's verdict: counts, the time axis, the operations
// behind the counterexamples, faults and recovery. Damage ends it quietly: Judge has reported it.
func Summarize(in Input, run *verdict.Run) {
	internal.Summarize(in, run)
}

// JudgeRun is Judge and Summarize, and reads the plan and the history once for both. What it reads a second time is for counterexamples only.
func JudgeRun(in Input, run *verdict.Run) {
	internal.JudgeRun(in, run)
}

// The code reads the variables of this package, so a program that sets one has an effect.
func init() {
	internal.Invariants = &Invariants
}
