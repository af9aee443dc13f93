//go:build live

package stages

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
)

var passingProbe = probe.Probe{Kind: "pass", Plan: func(*probe.Test) ([]probe.Stage, error) {
	return []probe.Stage{{Name: "pass", Run: func(_ context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
		out.Outcome = &result.Outcome{Probe: "pass", Coverage: result.Coverage{Tested: true}}
		return out, nil
	}}}, nil
}}

func TestATestBeginsAgainWithAStoreThatIsFoundLate(t *testing.T) {
	for name, c := range map[string]struct {
		stores, rounds int
		fails          string
	}{
		"two stores, one by one": {2, 3, ""},
		"stores without end":     {100, mostAdditions + 1, "write them all under stores"},
	} {
		t.Run(name, func(t *testing.T) {
			rounds := 0
			onlyCheck(t, func(ctx context.Context, test *probe.Test, out *probe.Outcome) {
				if rounds++; rounds <= c.stores {
					test.Target.NoteFound(target.Found{Addr: fmt.Sprint("cache:", 6999+rounds), Title: "Redis", Store: target.Store{Kind: "redis"}})
					<-ctx.Done()
				}
				out.Fits = true
			}, passingProbe)
			dir := t.TempDir()
			file := filepath.Join(dir, "idemstorm.yaml")
			if err := os.WriteFile(file, []byte("version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			described, err := target.Load(file)
			if err != nil {
				t.Fatal(err)
			}
			var told, ended []string
			test, err := New(Options{
				Target: described, File: file, Out: dir, Tell: func(line string) { told = append(told, line) },
				Ended: func(sofar reports.Combined) error {
					ended = append(ended, sofar.Stages[len(sofar.Stages)-1].Name)
					return nil
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			var got reports.Combined
			synctest.Test(t, func(t *testing.T) { got, err = test.Run(t.Context()) })
			written, _ := os.ReadFile(file)
			isTold := strings.Contains(strings.Join(told, "\n"), "Redis at cache:7001: a throwaway server answers")
			if rounds != c.rounds || !isTold || !strings.Contains(string(written), `"cache:7001": redis`) {
				t.Errorf("%d rounds, and it told %q, and wrote\n%s", rounds, told, written)
			}
			if c.fails != "" {
				if err == nil || !strings.Contains(err.Error(), c.fails) || got.Exit() == verdict.ExitHeld {
					t.Errorf("%v, exit code %d", err, got.Exit())
				}
			} else if err != nil || got.Exit() != verdict.ExitHeld || !slices.Equal(ended, []string{"check", "pass"}) {
				t.Errorf("%v, exit code %d, lines for %q", err, got.Exit(), ended)
			}
		})
	}
}
