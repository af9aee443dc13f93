package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file writes clicks as a file that a team can commit, and finds that file again.

// exportClicks records the clicks, which shows their secrets, and writes them for the target file Options.Export. It
// sets their variables for the test that follows.
func (t *Test) exportClicks(ctx context.Context) (combined.Result, error) {
	result := t.notBegun(errors.New("the clicks were only exported"))
	heard, err := t.recordClicks(ctx, record.Names{})
	if err != nil {
		return result, err
	}
	if heard.Stale != "" || len(heard.Kept)+len(heard.Quiet) == 0 { // a page that was not served has shown no password
		return result, t.noClickKept(heard)
	}
	text, values, err := t.sources().(*record.Player).Clicks.Export(target.TypedFor(t.o.Target))
	if err != nil {
		return result, err
	}
	file := target.ExportedClicks(t.o.Export)
	err = os.WriteFile(file, text, 0o644)
	for name, value := range values {
		err = errors.Join(err, os.Setenv(name, cmp.Or(os.Getenv(name), value)))
	}
	if err != nil {
		return result, err
	}
	line := fmt.Sprintf("Wrote %s. What you have typed and uploaded stands in it, so read it before you commit it.", file)
	if len(values) > 0 {
		line += " Passwords and tokens are variables; set " + strings.Join(slices.Sorted(maps.Keys(values)), ", ") + " in CI."
	}
	t.tell(line)
	return result, nil
}

// clicksFile prefers the exported clicks of the target file, so that it tests the same on each machine.
func (t *Test) clicksFile() (file string, isExported bool) {
	exported := target.ExportedClicks(t.o.File)
	if _, err := os.Stat(exported); err == nil {
		return exported, true
	}
	return record.ClicksFile(t.o.File), false
}
