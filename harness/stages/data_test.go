package stages

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Nothing connects to the address: the offer only changes the target.
func TestOwnDataAreTakenOnlyIfTheUserChoosesThem(t *testing.T) {
	t.Setenv("DATABASE_URL", "postgres://localhost/shop")
	empty, err := target.Parse(filepath.Join(t.TempDir(), "idemstorm.yaml"), []byte("version: 6\nstart: {command: [server]}\nrequest: {path: /}"))
	if err != nil {
		t.Fatal(err)
	}
	refused := errors.New("the log-in was refused")
	for _, c := range []struct{ fits, chooses, again bool }{{false, true, true}, {false, false, false}, {true, true, false}} {
		answer := func(_ context.Context, asked []result.Question) (target.Target, error) {
			chosen, fix := empty, asked[0].Fixes[0]
			if c.chooses || fix.Recommended {
				chosen.Data = []string{fix.Value}
			}
			return chosen, nil
		}
		test := &setup{o: Options{Target: empty, Answer: answer}, summary: &setupSummary{}, plan: &plan{}}
		user := &dialog{setup: test}
		again, err := user.offerAfterCheck(t.Context(), combined.Result{Stages: []combined.Stage{{Fits: c.fits}}}, refused)
		if again != c.again || errors.Is(err, refused) == again || slices.Contains(test.o.Target.Data, "dev") != again {
			t.Errorf("%+v: again %v with %q: %v", c, again, test.o.Target.Data, err)
		}
	}
}
