package model

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestAGateShowsEnoughDigitsToDifferFromItsLimit(t *testing.T) {
	for want, g := range map[string]verdict.Gate{
		"2.003 s":  {Value: 2003 * time.Millisecond, Limit: 2 * time.Second},
		"250.2 ms": {Value: 250_200 * time.Microsecond, Limit: 250 * time.Millisecond},
		"2.10 s":   {Value: 2103 * time.Millisecond, Limit: 2 * time.Second},
		"2.00 s":   {Value: 2 * time.Second, Limit: 2 * time.Second},
	} {
		if got := GateValue(g); got != want {
			t.Errorf("%v is shown as %q, want %q", g.Value, got, want)
		}
	}
}
