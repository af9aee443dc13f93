package stages

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestAllMissingServersGetOneQuestionBeforeAnythingStarts(t *testing.T) {
	dir, usual := t.TempDir(), drivers.All
	t.Setenv("PATH", dir)
	t.Cleanup(func() { drivers.All = usual })
	for _, name := range []string{"alpha", "beta", "unused"} {
		server := func(string) install.Server { return install.Server{Title: name, Programs: []string{name}, Brew: name} }
		drivers.All = append(slices.Clip(drivers.All), store.Driver{Name: name, Server: server})
	}
	const file = "version: 6\nstart: {command: [serve]}\nrequest: {path: /pay}\nstores: {A_URL: alpha, B_URL: beta}"
	parsed, err := target.Parse("idemstorm.yaml", []byte(file))
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "brew"), nil, 0o700)); err != nil {
		t.Fatal(err)
	}
	asked := 0
	test, err := New(Options{Target: parsed, Out: dir, Confirm: func(context.Context, string) bool { asked++; return false }})
	if err != nil {
		t.Fatal(err)
	}
	_, ofTest := test.Run(t.Context())
	_, ofOtherCommands := testbed.Open(t.Context(), testbed.Options{Target: parsed})
	for _, err := range []error{ofTest, ofOtherCommands} {
		if !errors.Is(err, testbed.ErrUnreachable) || !strings.HasSuffix(err.Error(), "run: brew install alpha beta") {
			t.Errorf("got %v", err)
		}
	}
	if saved, err := combined.Load(dir); err != nil || asked != 1 || saved.Verdict.Exit != verdict.ExitInconclusive {
		t.Errorf("asked %d times, and saved %+v: %v", asked, saved.Verdict, err)
	}
}
