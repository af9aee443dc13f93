package pairs

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

func TestALoserThatHasPaidIsAskedAboutUnlessItRefunds(t *testing.T) {
	for calls, questions := range map[string]int{"charge": 0, "charge charge": 1, "charge charge refund": 0} {
		e := serial.End{WorkOnly: true, Answers: []serial.Answer{{Status: 201}, {Status: 409}}}
		for call := range strings.FieldsSeq(calls) {
			e.Rows = append(e.Rows, serial.Row{Table: call, Added: true})
		}
		if got := askAboutRefused(e, map[string]int{"charge": 1}); len(got) != questions {
			t.Errorf("%s: %v", calls, got)
		}
	}
}
