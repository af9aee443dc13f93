package compete

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// refunder is a Runner for a request with two steps: it reads a wallet, and then adds 700.
type refunder struct {
	Runner
	habit string
	runs  int
}

// wallet gives the test access to that number.
type wallet struct {
	Rows
	cents float64
}

func (w *wallet) Number(context.Context, store.RowChange, string) (float64, bool) {
	return w.cents, true
}

func (w *wallet) Apply(_ context.Context, edits ...capture.Edit) error {
	for _, edit := range edits {
		w.cents = edit.(capture.Set).Numbers["cents"]
	}
	return nil
}

func (*refunder) Service() Service { return Service{} }

func (r *refunder) Run(ctx context.Context, t Trial) (Result, error) { return r.Trace(ctx, t, nil) }

func (r *refunder) Trace(ctx context.Context, t Trial, before func(Rows, []schedule.Step)) (Result, error) {
	if before == nil {
		before = func(Rows, []schedule.Step) {}
	}
	w := &wallet{}
	err := w.Apply(ctx, t.Edits...)
	before(w, nil)
	read := w.cents
	if r.habit == "has a limit in its code" && read > 50_000 || r.habit == "stops just at its capacity" && read == 7000 {
		return Result{Played: true, Answers: []serial.Answer{{Status: http.StatusForbidden}}}, err
	}
	before(w, nil)
	r.runs++
	receipt := map[string]string{"id": fmt.Sprint(r.runs)}
	switch r.habit {
	case "writes what it has read":
		w.cents = read
	case "copies what it has read":
		receipt["before"] = fmt.Sprint(read)
	}
	const form = `{"id": "a", "cents": %.0f, "most": 7000}`
	return Result{
		Played: true, Answers: []serial.Answer{{Status: http.StatusOK}},
		Rows: Changes{row("wallets", false, form, 0.0), row("wallets", true, form, w.cents+700)},
		Work: []serial.Row{{Table: "receipts", Added: true, Values: receipt}},
	}, err
}

func TestOnlyAPlainAdditionNeedsNoSecondRequest(t *testing.T) {
	for habit, want := range map[string]int{
		"only adds":                  1,
		"has a limit in its code":    0,
		"stops just at its capacity": 0,
		"writes what it has read":    0,
		"copies what it has read":    0,
	} {
		got, err := Run(t.Context(), &refunder{habit: habit}, Options{Usage: duty.Usage{Totals: []string{"wallets"}}})
		if err != nil || len(got.LockedFirst) != want {
			t.Errorf("a request that %s: got %q, %v", habit, got.LockedFirst, err)
		}
	}
}
