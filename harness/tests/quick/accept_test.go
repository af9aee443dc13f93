package quick

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestAnAcceptedRaceCoversNeitherARetryNorLostWork(t *testing.T) {
	t.Parallel()
	const accepted = "accept: [{harms: [doubled payments], found_by: explore, reason: later}]\n"
	for _, c := range []struct{ handler, stage, harm string }{
		{overwritesClaim, "explore", ""},
		{paysEachRetry, "explore", "doubled payments on a retry"},
		{trustsClaim, "crash-points", "lost payments"},
	} {
		lines := linesForAll(target.Version) + linesFor[byRow] + linesFor[newKey]
		shop := load(t, lines+accepted, "EFFECT: "+byRow+", HANDLER: "+c.handler)
		got := test(t, shop, c.stage)
		judged := got.Result().Judge()
		right := judged.Exit == verdict.ExitHeld && len(judged.Findings) > 0
		if c.harm != "" {
			right = judged.Exit == verdict.ExitViolated && slices.Contains(judged.New[0].Harms, c.harm) && strings.Contains(got.summary, "New: ")
		}
		if !right || len(judged.Gone)+len(judged.Questions) > 0 {
			t.Errorf("%s: new %v, gone %v\n%s", c.handler, judged.New, judged.Gone, got.summary)
		}
	}
}

func TestASecondExecutionNamesAllThatItDoubles(t *testing.T) {
	t.Parallel()
	const lines = "once: [orders, outbox]\nrequest: {path: /payouts, body: {cents: 500}}\naccept: [{harms: [doubled orders], reason: later}]\n"
	got := test(t, describe(t, "look-then-insert", lines), "explore")
	if found := got.Result().Judge().New; len(found) != 1 || !slices.Contains(found[0].Harms, "doubled outbox") || slices.Contains(found[0].Harms, "doubled orders") {
		t.Errorf("new: %v\n%s", found, got.summary)
	}
}
