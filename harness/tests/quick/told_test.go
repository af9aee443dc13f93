package quick

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestWhatAStageShowsAtOnceOutlastsAnInterruption(t *testing.T) {
	t.Parallel()
	const rewinding = "version: 6\nstores: {ROWS: memory-rows}\nrewind: stores\nrequest: {path: /claims, body: '{}'}\n"
	for _, c := range []struct{ stage, lines, told, kept string }{
		{"explore", "lock_lifetime: none\n", "Found: ", "executed-not-refused"},
		{"crash-points", "answers: {try_again: [{status: 400}]}\n", "a key is blocked", "a key is blocked"},
	} {
		t.Run(c.stage, func(t *testing.T) {
			t.Parallel()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			shop := load(t, rewinding+c.lines, "MISTAKE: ''")
			o := stages.Options{Target: shop, File: shop.File(), Out: filepath.Join(t.TempDir(), "test"), Only: []string{c.stage}}
			o.Tell = func(line string) {
				if strings.Contains(line, c.told) {
					interrupt()
				}
			}
			result := must(must(stages.New(o))(t).Run(ctx))(t)
			var summary strings.Builder
			err := result.WriteSummary(&summary, terminal.Terminal{}, "")
			if err != nil || ctx.Err() == nil || !strings.Contains(summary.String(), c.kept) {
				t.Errorf("interrupted: %v; %v; want %q in:\n%s", ctx.Err(), err, c.kept, &summary)
			}
		})
	}
}
