package effect_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func outboxClaim(m *effect.Model, w effect.Window, by time.Duration) (claim effect.Lease) {
	for _, c := range m.Claims(w, by) {
		if c.Table == "outbox" {
			claim = c
		}
	}
	return claim
}

func TestAClaimAgesInStepsThatAddUp(t *testing.T) {
	for until, want := range map[string][2]string{
		`"2001-09-09T01:47:01.5Z"`: {`"2001-09-09T01:46:59.5Z"`, `"2001-09-09T01:46:55.5Z"`},
		`1000000001000`:            {`999999999000`, `999999995000`},
	} {
		m, w := relayModel(until), relayed(effect.Tested, 5, until, false)
		w.Ended = []effect.Lease{outboxClaim(m, w, 2*time.Second)}
		times := []effect.LeaseTime{
			{Column: "created", Is: `"2001-09-09T01:46:38Z"`, Earlier: `"2001-09-09T01:46:34Z"`},
			{Column: "lease", Is: want[0], Earlier: want[1]},
		}
		if got := outboxClaim(m, w, 4*time.Second).Times; !reflect.DeepEqual(got, times) {
			t.Errorf("%s: %v", until, got)
		}
	}
}

func TestOnlyTheWrittenTimesOfAnOlderRowAge(t *testing.T) {
	const until = `"2001-09-09T01:47:40Z"`
	w := relayed(effect.Tested, 5, until, false)
	w.Changes = w.Changes[len(w.Changes)-1:]
	if got := outboxClaim(relayModel(until), w, time.Second).Times; len(got) != 1 || got[0].Column != "lease" {
		t.Error(got)
	}
}
