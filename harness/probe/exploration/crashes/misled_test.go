package crashes

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// spentVoucher refuses each retry, and each of them takes four seconds of its own clock.
type spentVoucher struct {
	unlocksAt, repairedAt int // after so many retries; 0 for never
	retries               int
}

func (v *spentVoucher) IsLikeRepetition(a explore.Attempt) bool {
	return a.Status == http.StatusForbidden
}

func (v *spentVoucher) Patience() time.Duration { return 10 * time.Second }

func (v *spentVoucher) missingWork(context.Context) []effect.Place {
	if v.repairedAt > 0 && v.retries >= v.repairedAt {
		return nil
	}
	return []effect.Place{{Table: "credits"}}
}

func (v *spentVoucher) retryUntilFinal(_ context.Context, _ explore.Case, plays []explore.Play) []explore.Play {
	v.retries++
	a := explore.Attempt{Status: http.StatusForbidden, Settle: true, SentNS: int64(v.retries) * int64(4*time.Second)}
	if v.retries == v.unlocksAt {
		a.Status = http.StatusOK
	}
	plays[0].Sent = append(plays[0].Sent, a)
	return plays
}

func TestAClientIsMisledOnlyAfterTheTimeOfARecovery(t *testing.T) {
	for name, c := range map[string]struct {
		service spentVoucher
		known   outwaited
		last    int
		misled  bool
		retries int
	}{
		"the work stays missing":   {last: 403, misled: true, retries: 3},
		"a lock ends":              {service: spentVoucher{unlocksAt: 2}, last: 403, retries: 2},
		"a job completes the work": {service: spentVoucher{repairedAt: 1}, last: 403, retries: 1},
		"another answer":           {last: 422},
		"the same loss again":      {known: outwaited{{{Table: "credits"}}}, last: 403, misled: true},
		"another loss":             {known: outwaited{{{Table: "mails"}}}, last: 403, misled: true, retries: 3},
	} {
		plays := []explore.Play{{Sent: []explore.Attempt{{Status: 500}, {Status: c.last, Settle: true}}}}
		_, misled := c.known.outwait(t.Context(), &c.service, explore.Case{}, plays)
		if misled != c.misled || c.service.retries != c.retries {
			t.Errorf("%s: misled is %v after %d retries", name, misled, c.service.retries)
		}
	}
}
