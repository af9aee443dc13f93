package timer

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestATimerIsBlamedOnlyForACallOfTheIdleService(t *testing.T) {
	for _, c := range []struct {
		kind   effect.Kind
		call   string
		blamed bool
	}{{effect.Idle, "POST /mails", true}, {effect.Idle, "POST /metrics", false}, {effect.Late, "POST /mails", false}} {
		v := result.Violation{Invariant: "at-most-once", Call: "POST /mails"}
		got := Explain(&v, "A timer in clock", []effect.Window{{Kind: c.kind, Changes: []effect.Change{{Store: effect.Calls, Table: c.call}}}})
		if got != c.blamed || strings.Contains(v.Cause, "in clock") != c.blamed {
			t.Errorf("%+v: got %t, %q", c, got, v.Cause)
		}
	}
}
