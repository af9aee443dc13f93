package measure

import (
	"slices"
	"testing"
	"time"
)

const ms = time.Millisecond

// atRate makes a step of 500 requests, one each 2 ms. times gives how late the n-th was sent, and how long its answer took then.
func atRate(late time.Duration, times func(n int) (delay, took time.Duration)) sent {
	out := sent{late: late}
	for n := range 500 {
		delay, took := times(n)
		due := time.Duration(n) * 2 * ms
		wanted := time.Unix(1000, 0).Add(due)
		out.samples = append(out.samples, sample{
			slot: slot{due: due}, outcome: succeeded, wanted: wanted, sent: wanted.Add(delay), done: wanted.Add(delay + took),
		})
	}
	return out
}

func TestAStepSaysWhoMissedTheLimit(t *testing.T) {
	const limit = 200 * ms
	sometimes := func(n int, d time.Duration) time.Duration {
		if n%20 == 0 {
			return d
		}
		return 0
	}
	for name, c := range map[string]struct {
		got            sent
		met, generator bool
	}{
		"nobody":        {atRate(0, func(int) (_, _ time.Duration) { return 0, ms }), true, false},
		"the service":   {atRate(ms, func(n int) (_, _ time.Duration) { return ms, ms + sometimes(n, 300*ms) }), false, false},
		"the generator": {atRate(300*ms, func(n int) (_, _ time.Duration) { return sometimes(n, 300*ms), ms }), false, true},
		// The service is slow to accept connections, which the generator's own delay does not include.
		"a full backlog": {atRate(ms, func(n int) (_, _ time.Duration) { return sometimes(n, time.Second), ms }), false, false},
		"a queue that grows within the limit": {
			atRate(0, func(n int) (_, _ time.Duration) { return 0, time.Duration(n) * ms / 3 }), false, false,
		},
	} {
		if step, _ := judgeStep(c.got, limit); step.Met() != c.met || step.Generator != c.generator {
			t.Errorf("%s: met %v, generator %v", name, step.Met(), step.Generator)
		}
	}
}

func TestRefusalsEndTheSearchAndFailuresMissTheLimit(t *testing.T) {
	for _, o := range []outcome{refused, failed, unsent} {
		got := atRate(0, func(int) (_, _ time.Duration) { return 0, ms })
		for n := range 6 {
			got.samples[n].outcome, got.samples[n].problem = o, "402 no money"
		}
		if step, refusal := judgeStep(got, time.Second); step.Met() || step.Generator || (refusal != "") != (o == refused) {
			t.Errorf("outcome %d: %+v, refusal %q", o, step, refusal)
		}
	}
}

func TestExecutionsAreCountedByTheRowsThatOneLeaves(t *testing.T) {
	acked := map[string]bool{"once": true, "twice": true, "lost": true, "unanswered": false, "unanswered twice": false}
	twice, missing := compareCounts(map[string]int{"once": 2, "twice": 4, "unanswered twice": 3, "": 9}, acked, 2)
	if !slices.Equal(twice, []string{"twice", "unanswered twice"}) || missing != 1 {
		t.Errorf("twice: %q, missing: %d", twice, missing)
	}
}
