package quick

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

func TestAnAcceptedRaceCoversNeitherARetryNorLostWork(t *testing.T) {
	t.Parallel()
	const accepted = "accept: [{harms: [doubled payments], found_by: explore, reason: later}]\n"
	for _, c := range []struct{ handler, stage, harm string }{
		{overwritesClaim, "explore", ""},
		{paysEachRetry, "explore", "doubled payments on a retry"},
		{trustsClaim, "crash-points", "lost payments"},
	} {
		shop := load(t, linesForAll+linesFor[byRow]+linesFor[newKey]+accepted, "EFFECT: "+byRow+", HANDLER: "+c.handler)
		got := test(t, shop, c.stage)
		judged := got.Result().Judge()
		right := judged.Exit == verdict.ExitHeld && len(judged.Findings) > 0
		if c.harm != "" {
			right = judged.Exit == verdict.ExitViolated && slices.Contains(judged.New[0].Harms, c.harm) && strings.Contains(got.summary, "New: ")
		}
		if !right || len(judged.Gone) > 0 {
			t.Errorf("%s: new %v, gone %v\n%s", c.handler, judged.New, judged.Gone, got.summary)
		}
	}
}
