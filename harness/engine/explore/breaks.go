package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
)

// breaks is the number of the step that a drawing marks: the last one that made a change visible to others, or the one before a wrong refusal. If a
// request failed that should not have, it is the first step that the database refused to that request. It is 0 if no invariant was violated, and the
// last step if no change was seen.
func breaks(t Trace) int {
	if len(t.Outcome.Violated) == 0 {
		return 0
	}
	if call := t.Outcome.Violated[0].Call; call != "" {
		for i, taken := range slices.Backward(t.Steps) {
			if taken.Step.SQL == call {
				return i + 1
			}
		}
	}
	for at, taken := range t.Steps {
		if slices.ContainsFunc(taken.Answers, func(a schedule.Answer) bool { return a.Unsaved }) {
			return at + 1
		}
	}
	if t.Outcome.Minor() { // nothing that others see is wrong
		if refused := refusal(t.Steps); refused > 0 {
			return refused
		}
	}
	last := len(t.Steps)
	c := openChanges{inTx: map[[2]int]bool{}}
	for at, taken := range t.Steps {
		for _, ended := range taken.Ended {
			if !c.ended(ended) {
				continue
			}
			last = lastEndedStep(t.Steps[:at+1], ended.Step)
		}
	}
	if t.Outcome.Violated[0].Invariant == "executed-not-refused" {
		for at, taken := range t.Steps {
			if slices.ContainsFunc(taken.Answers, func(a schedule.Answer) bool { return a.Status/100 == 4 }) {
				last = max(last, at+1)
			}
		}
	}
	return last
}

// lastEndedStep is the number of the step that has ended last. It may have waited since it was released.
func lastEndedStep(steps []schedule.Taken, ended schedule.Step) int {
	for i, earlier := range slices.Backward(steps) {
		if earlier.Step.Same(ended) {
			return i + 1
		}
	}
	return len(steps)
}

// refusal is the number of the first step that ended with an error and belongs to a request that was answered with 5xx; 0 if there is none.
func refusal(steps []schedule.Taken) int {
	failed := map[int]bool{}
	for _, taken := range steps {
		for _, a := range taken.Answers {
			failed[a.Actor] = a.Status/100 == 5
		}
	}
	for at, taken := range steps {
		for _, ended := range taken.Ended {
			if ended.Code != "" && failed[ended.Step.Actor] {
				return lastEndedStep(steps[:at+1], ended.Step)
			}
		}
	}
	return 0
}

// openChanges follows the connections, each given by its actor and number: which are in a transaction, and which have changed rows that no other
// session sees yet.
type openChanges struct {
	inTx   map[[2]int]bool
	writes durable.Writes[[2]int]
}

// ended records how a step ended, and tells whether that made a change visible to others.
func (c *openChanges) ended(e schedule.Ended) (visible bool) {
	on := [2]int{e.Step.Actor, e.Step.Conn}
	step := func(write string, after durable.State) { visible = len(c.writes.Step(on, write, after)) > 0 || visible }
	if e.Step.Kind == schedule.Commit {
		step("", durable.Committed)
	}
	for _, tag := range e.Tags {
		switch {
		case tag == "BEGIN" || tag == "START TRANSACTION":
			c.inTx[on] = true
		case tag == "COMMIT":
			c.inTx[on] = false
			step("", durable.Committed)
		case tag == "ROLLBACK":
			c.inTx[on] = false
			step("", durable.Undone)
		case e.InFunction || changes(e.Step.SQL, tag):
			step(tag, durable.Open)
		}
	}
	if e.Step.Kind == schedule.Statement && !c.inTx[on] && !e.Step.InTransaction {
		step("", durable.Committed)
	}
	return visible
}

// changes tells whether a statement wrote, without a look into its functions.
func changes(sql string, tags ...string) bool { return statement.Catalog{}.Wrote(sql, tags...) }
