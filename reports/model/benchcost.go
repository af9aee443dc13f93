package model

import (
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ProtectionCost says in one sentence how the reference differs from the unprotected server, in the first setting that
// has both. It is "" if there is none.
func ProtectionCost(r bench.Result, settings []BenchSetting) string {
	for _, s := range settings {
		with, protected := s.Row(r.Grid.Reference())
		without, unprotected := s.Row(bench.Unprotected)
		if !protected || !unprotected {
			continue
		}
		var times []string
		for _, p := range []string{"p50", "p99"} {
			name := "winner-" + p + "-ns"
			if from, to := without.Time(name), with.Time(name); from != wording.Dash && to != wording.Dash {
				times = append(times, fmt.Sprintf("from %s to %s at %s", strings.TrimSuffix(from, "*"), strings.TrimSuffix(to, "*"), p))
			}
		}
		rate := fmt.Sprintf("the rate from %s to %s keys a second", without.Keys, with.Keys)
		if ratio, known := ratioOfFigures(r, with.Cell, without.Cell, bench.Throughput); known {
			rate += " (" + changeText(ratio) + " %" + doubtOfRate[without.KeysVerdict] + ")"
		}
		if len(times) > 0 {
			rate = "a request " + strings.Join(times, " and ") + ", and " + rate
		}
		return fmt.Sprintf("With %s and one request a key, the protection by %s takes %s.",
			wording.Plural(int64(s.Clients), "client", "clients"), with.Series, rate)
	}
	return ""
}

var doubtOfRate = map[bench.Verdict]string{bench.WithinNoise: ", within the noise", bench.NoVerdict: ", from too few runs to judge"}
