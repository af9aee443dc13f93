// Package effect says what requests have changed in the stores of a service, and how that differs from one execution
// of each. It is pure. Names of tables and columns are opaque to it: a place is classified by how it behaves.
//
// A window holds the changes of some span of time. A control is a window without a race or a fault. If each fresh
// control adds one row to orders, and a race of two equal requests adds two, the comparison has a Difference at the
// Place orders. Classify learns from the controls, and Model.Compare compares one window with them.
//
// Data goes one way through the steps below. Each type in them owns its state, and its fields name the other types that
// it reads. knowledge.go connects the steps 2 to 4, and model.go the rest. The one loop is in learn: the meter reads
// the single requests once without the rules that follow from them, and once with those rules.
//
// # 1. What is given
//
//   - facts.go, change.go, place.go: the windows, their changes, and the names of places.
//   - declared.go: what the target file says.
//   - jobs.go, session.go: the records that job libraries and sessions keep for themselves.
//
// # 2. Measuring a window
//
//   - measure.go: the meter turns changes into tallies (tally.go), such as "orders got 2 rows".
//   - naming.go, kinds.go, tables.go: the place of a change, and how its store behaves.
//   - timers.go, timestamps.go, numbering.go, bookings.go: the writes of timers, times that follow the clock, counters
//     of ids, and rows that were booked back. The meter sets these aside (harmless_changes.go).
//
// # 3. What the controls show
//
//   - controls.go: the measured controls.
//   - answers.go, secrets.go: what a client is told, and where its hash may be.
//   - dependencies.go: whether a change follows the request.
//   - calls.go, queues.go, session_edits.go: calls to other hosts, rows that come and go, and the content of sessions.
//
// # 4. Harmless or work
//
//   - harmless.go lists each reason not to compare a change. harmless_places.go applies those that hold for a place.
//   - proofs.go: what edits of the data have shown about a count or a column.
//   - work.go: the work of an execution, and its main effect. byproducts.go: statistics and caches beside that work.
//   - ground.go: whether that is declared, shown or assumed. An assumption leads to a question, never to a violation.
//
// # 5. Judging
//
//   - check.go, check_*.go: the controls themselves, such as a repetition that adds a row. The result is the baseline.
//   - compare.go, compare_*.go: one tested window against the controls. compare_classify.go decides between a violation
//     and a question.
//   - describe.go, describe_*.go: both call the describer for the attributes, the shared sentences and the rank of a
//     Difference (difference.go). A rule that has one sentence of its own keeps it.
//   - ledger.go: the bookkeeper accounts for each change. What has no account becomes a question.
//
// # 6. The operations of a scenario
//
//   - forms.go, forms_steps.go: the controls of each route, and the writes by which its executions are counted.
//   - marks.go, owners.go: where the values of one operation land, and whose each transaction is.
//   - owners_*.go: each operation against the controls of its route, and sums for what has no owner.
//   - batches.go: a job that serves other operations, also in a trial.
//
// # 7. What other packages ask
//
//   - model_compare.go, model_controls.go, model_work.go, model_repeats.go: the methods of Model, by their subject.
//   - witness.go: a table that shows the executions of each key.
//   - leases.go, claims.go: the times that a test may set back, so that it need not wait.
package effect
