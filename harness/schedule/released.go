// Package schedule only forwards, to harness/internal/facts/schedule, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/facts/schedule].
package schedule

import (
	internal "github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// SlowStep is the fault of a point that breaks nothing: the jobs that are queued so far run before the step.
const SlowStep = internal.SlowStep

// CrashPoint is one fault at one step, and its outcome.
type CrashPoint = internal.CrashPoint

// CrashResult is the result of all crash points.
type CrashResult = internal.CrashResult

// Footprint is what a step may touch. The zero value touches nothing that another session could see.
type Footprint = internal.Footprint

// Use is how a step uses a table, or the values of a unique index.
type Use = internal.Use

// Access is a set of ways to use rows. PostgreSQL shows a statement only what was committed before it, under READ COMMITTED: a change is visible, and a
// lock is free, when its transaction ends. So a transaction touches its rows twice: while it works, and when it ends.
type Access = internal.Access

// Ways to use rows while a transaction works.
const (
	Sees        = internal.Sees        // reads committed rows
	Orders      = internal.Orders      // reads rows in the order in which they were inserted
	Refers      = internal.Refers      // needs a row to exist, as a foreign key does
	RefersLater = internal.RefersLater // the same when the transaction ends, as a deferred foreign key does
	Inserts     = internal.Inserts     // adds rows, which nobody sees yet
	Numbers     = internal.Numbers     // draws a number or a time for a new row, which tells the order of insertion
	Claims      = internal.Claims      // adds, changes or deletes a value of a unique index
	Locks       = internal.Locks       // locks or changes rows, but not their keys
	Deletes     = internal.Deletes     // deletes rows, changes their keys, or locks them as strongly
)

// Writes are the ways that leave something behind.
const Writes = internal.Writes

// Reading is the footprint of a step that reads these tables.
func Reading(tables ...string) Footprint {
	return internal.Reading(tables...)
}

// WriteFootprint is the footprint of a step that writes these tables and commits at once.
func WriteFootprint(tables ...string) Footprint {
	return internal.WriteFootprint(tables...)
}

// Independent tells whether two steps of different sessions commute: from any state both orders lead to the same state and give the
// same answers, and neither makes the other wait or go on.
func Independent(f, g Footprint) bool {
	return internal.Independent(f, g)
}

// Cell is a value that a column has in all rows that a step uses.
type Cell = internal.Cell

// Cells writes the rows that have these values.
func Cells(cells []Cell) string {
	return internal.Cells(cells)
}

// Outcome is the judged end of a schedule. Equal outcomes are counted together.
type Outcome = internal.Outcome

// Violation is one broken invariant of contract section 8.
type Violation = internal.Violation

// Witness is what shows a violation, beside the steps.
type Witness = internal.Witness

// WitnessOf has the rows of a counterexample of a run, without its totals; nil if there are none.
func WitnessOf(v verdict.Violation) *Witness {
	return internal.WitnessOf(v)
}

// AddViolations appends those that a list does not hold, whatever their witnesses are.
func AddViolations(list []Violation, more ...Violation) []Violation {
	return internal.AddViolations(list, more...)
}

// Row is one row as text, for people.
type Row = internal.Row

// Pairs are the results for every pair of endpoints of a target. Rank orders them.
type Pairs = internal.Pairs

// Pair is the result for two endpoints whose requests ran at the same time.
type Pair = internal.Pair

// RelativePath is the way from a directory to a file, with slashes. It is the file's name if there is none.
func RelativePath(dir, file string) string {
	return internal.RelativePath(dir, file)
}

// Result is what a search found, and how much it explored.
type Result = internal.Result

// Bound is the part of a search with a number of preemptions.
type Bound = internal.Bound

// Random says how good a random search was.
type Random = internal.Random

// Unbounded as Result.Preemptions means that the search had no bound.
const Unbounded = internal.Unbounded

// Unseen is an answer that the server gave without sending a statement. The search did not explore what decided it.
type Unseen = internal.Unseen

// CountUnseen adds one such answer to a list.
func CountUnseen(list []Unseen, a Answer) []Unseen {
	return internal.CountUnseen(list, a)
}

// OutcomeCount is one outcome, and how many schedules had it.
type OutcomeCount = internal.OutcomeCount

// CountOutcome adds n schedules with an outcome to a list.
func CountOutcome(list []OutcomeCount, o Outcome, n int) []OutcomeCount {
	return internal.CountOutcome(list, o, n)
}

// AddNew appends those items that a list does not hold.
func AddNew[T comparable](list []T, more ...T) []T {
	return internal.AddNew[T](list, more...)
}

// Schema is the version of the schedule file.
const Schema = internal.Schema

// Schedule is one played schedule, to be read, drawn, and played again. Setup says how the system must be put together for that.
type Schedule = internal.Schedule

// Switch gives the turn to another actor.
type Switch = internal.Switch

// Taken is one released step of a schedule, with what it brought about.
type Taken = internal.Taken

// Load reads what Save wrote.
func Load(path string) (*Schedule, error) {
	return internal.Load(path)
}

// Damage says what a violation costs. Greater is worse.
type Damage = internal.Damage

// The kinds of damage.
const (
	WrongAnswers = internal.WrongAnswers // the rows are right
	WrongRows    = internal.WrongRows    // or what a client was told has no effect
	WrongAmounts = internal.WrongAmounts // rows whose numbers do not add up: money, stock
)

// Comparison is how a schedule ended, beside the ends of all serial orders.
type Comparison = internal.Comparison

// ComparisonLine is an answer, a value of a row, or the number of new rows.
type ComparisonLine = internal.ComparisonLine

// OneLine is a statement's text without its line breaks and indentation.
func OneLine(sql string) string {
	return internal.OneLine(sql)
}

// Step is one step of one actor, held or released.
type Step = internal.Step

// Role says what a step does with a message.
type Role = internal.Role

// The roles. A step that concerns no message has none.
const (
	Publishes    = internal.Publishes
	Delivers     = internal.Delivers
	Acknowledges = internal.Acknowledges
	Rejects      = internal.Rejects
)

// Store is where a step goes.
type Store = internal.Store

// The stores.
const (
	Postgres = internal.Postgres
	Redis    = internal.Redis
	MySQL    = internal.MySQL
	HTTP     = internal.HTTP   // another service
	Memory   = internal.Memory // variables of the process
	Other    = internal.Other  // any other store
)

// Kind is the kind of a step.
type Kind = internal.Kind

// The kinds of step. An autocommitted write takes two: its statements run, and then they commit.
const (
	Statement = internal.Statement // runs, and commits where it is not part of a transaction
	Execute   = internal.Execute   // runs and stays uncommitted: its Commit is a step of its own
	Commit    = internal.Commit    // the Sync that commits an Execute
	Expire    = internal.Expire    // a key's time to live ends
)

// Blocked is a released step that waits for a lock.
type Blocked = internal.Blocked

// Ended is a step with what became of it.
type Ended = internal.Ended

// Values are the numbers and short words of one row. They have the form of a table, whose columns redaction reads.
type Values = internal.Values

// Answer is what an actor got in the end.
type Answer = internal.Answer

// OtherDeliveries is listed as not checked by a test that sends only one of the deliveries of an operation.
const OtherDeliveries = internal.OtherDeliveries

// Worked is the class of the answer of a job whose cycle has found work.
const Worked = internal.Worked

// Traits are what the saved steps to a store say. They let code read a schedule without asking for the kind of store.
type Traits = internal.Traits

// TraitsOf returns the traits of the store with a title; none for any other name.
func TraitsOf(title string) Traits {
	return internal.TraitsOf(title)
}
