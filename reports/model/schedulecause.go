package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// NoCause stands for the cause of a finding whose facts show none.
const NoCause = "Idemstorm does not know the cause."

// ConflictingSteps are the numbers of the steps that scheduleAdvice is about.
func ConflictingSteps(s *schedule.Schedule) []int {
	c := cause.OfSchedule(s)
	return append(c.Steps, c.Cited...)
}

// BreakingStep is the index of the step that does the harm, or -1.
func BreakingStep(s *schedule.Schedule) int { return cause.Breaking(s) }

// CrashAdvice says what was durable at a crash point, what was not, and what the retry did; "" if it breaks no rule.
func CrashAdvice(steps []schedule.Step, p schedule.CrashPoint) string {
	return crashCause(steps, p).String()
}

// OfAnyOperation takes the ids out of the keys of Redis. The steps are those of a request without a fault, and a
// finding is about another operation.
func OfAnyOperation(steps []schedule.Step) []schedule.Step {
	steps = slices.Clone(steps)
	for i, step := range steps {
		if words := strings.SplitN(step.SQL, " ", 3); step.Store.Traits().Keys && len(words) > 1 && !strings.HasPrefix(words[0], "EVAL") {
			words[1] = evidence.RedisPattern(words[1])
			steps[i].SQL = strings.Join(words, " ")
		}
	}
	return steps
}

func crashCause(steps []schedule.Step, p schedule.CrashPoint) cause.Cause {
	c := cause.OfCrash(OfAnyOperation(steps), p)
	if c.Whole || len(p.Outcome.Violated) == 0 {
		return c
	}
	if c.Conclusion = cmp.Or(c.Conclusion, NoCause); c.Facts == "" {
		return c
	}
	if IsDelivered(steps) {
		c.Facts += " The delivery was " + SettlementWord(p.Saw)
		if p.Tries > 1 {
			c.Facts += ", and the last one was " + SettlementWord(p.Final)
		}
		c.Facts += "."
		return c
	}
	retry := ""
	if p.Tries > 1 {
		retry = fmt.Sprintf(", and its last retry %q", wording.AnswerWord(p.Final))
	}
	switch n := p.Outcome.Executions; {
	case losesWork(p.Outcome):
		retry += ", but work was lost"
	case n > 1:
		retry += fmt.Sprintf("; the operation was executed %d times", n)
	case n == 1 && p.Outcome.Violated[0].Invariant != "at-most-once": // otherwise a part of it was repeated
		retry += "; the operation was executed once"
	}
	c.Facts += fmt.Sprintf(" The client got %q%s.", wording.AnswerWord(p.Saw), retry)
	return c
}

// losesWork reports whether the worst violation of an outcome is a success whose work is missing.
func losesWork(o schedule.Outcome) bool {
	return len(o.Violated) > 0 && o.Violated[0].Invariant == "acked-durable" && o.Executions < 2
}

// LeftBehind says what a crash point has left. Lost or doubled work is not one execution, whatever its key shows.
func LeftBehind(o schedule.Outcome) string {
	if losesWork(o) {
		return "lost work"
	}
	if o.Breaks("at-most-once") && o.Executions < 2 { // the rows of the key do not show the doubled part
		return "doubled work"
	}
	return o.Left()
}

// FaultStory says what a fault does, with the name of the store that it has struck.
func FaultStory(steps []schedule.Step, p schedule.CrashPoint) string {
	story := cmp.Or(p.Story, p.Fault)
	if p.Step >= 1 && p.Step <= len(steps) && steps[p.Step-1].Role == schedule.Delivers {
		if steps[p.Step-1].Writes && p.Fault == "kill-server" { // a broker that expects no acknowledgement has let it go
			return deliveryStories["kill-server-after"]
		}
		if steps[p.Step-1].Writes && p.Fault == "cut-before" {
			return deliveryStories["cut-after"]
		}
		return cmp.Or(deliveryStories[p.Fault], story)
	}
	if p.Step >= 1 && p.Step <= len(steps) && storeName(steps[p.Step-1].Store) != "" {
		return strings.NewReplacer("the database", struckStore(steps[p.Step-1].Store), "the statement", "it").Replace(story)
	}
	return story
}

// deliveryStories say what faults do to the one step that goes from a store to the service.
var deliveryStories = map[string]string{
	"cut-before":        "the connection breaks before the broker sends the message",
	"cut-after":         "the broker has sent the message, and the connection breaks before it arrives",
	"cut-in-flight":     "the connection breaks while the message is on its way",
	"kill-server":       "the consumer is killed before the broker sends the message",
	"kill-server-after": "the broker has sent the message, and the consumer is killed before it arrives",
}
