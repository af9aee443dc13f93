package confirm

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestAnUnconfirmedViolationSaysIfItWouldOnlyWarn(t *testing.T) {
	answer := schedule.Violation{Invariant: "someone-succeeds", OfAnswer: true}
	worse := schedule.Violation{Invariant: "someone-succeeds"}
	another := schedule.Violation{Invariant: "recovers", OfAnswer: true}
	for name, c := range map[string]struct {
		stages [][]schedule.Violation
		want   string
	}{
		"a wrong answer":               {[][]schedule.Violation{{answer}}, "someone-succeeds"},
		"beside a worse one":           {[][]schedule.Violation{{answer, worse}}, ""},
		"beside that of another check": {[][]schedule.Violation{{answer, another}}, ""},
		"a worse one in a later stage": {[][]schedule.Violation{{answer}, {worse}}, ""},
		"after a worse one":            {[][]schedule.Violation{{worse}, {answer}}, ""},
	} {
		var asked []result.Question
		for _, seen := range c.stages {
			asked = result.AddQuestions(asked, Ask(seen, Shortcuts{}, false))
		}
		if len(asked) != 1 || asked[0].WouldWarn != c.want {
			t.Errorf("%s: %+v", name, asked)
		}
	}
}
