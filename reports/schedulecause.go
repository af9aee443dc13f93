package reports

import (
	"fmt"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/reports/internal/cause"
)

// scheduleAdvice says what the steps of a schedule show, and what to change; "" if they do not tell.
func scheduleAdvice(s *schedule.Schedule) string { return cause.OfSchedule(s).String() }

// conflictingSteps are the numbers of the steps that scheduleAdvice is about.
func conflictingSteps(s *schedule.Schedule) []int { return cause.OfSchedule(s).Steps }

// breakingStep is the index of the step that breaks the rule, or -1.
func breakingStep(s *schedule.Schedule) int { return cause.Breaking(s) }

// crashAdvice says what was durable at a crash point, what was not, and what the retry did; "" if the steps do not tell.
func crashAdvice(steps []schedule.Step, p schedule.CrashPoint) string {
	c := cause.OfCrash(steps, p)
	if c.Facts == "" {
		return ""
	}
	retry := ""
	if p.Tries > 1 {
		retry = fmt.Sprintf(", and its last retry %q", answerWord(p.Final))
	}
	if n := p.Outcome.Executions; n > 0 {
		retry += "; the key has " + plural(int64(n), "execution", "executions")
	}
	return sentence(" ", c.Facts, fmt.Sprintf("The client got %q%s.", answerWord(p.Saw), retry), c.Advice)
}
