//go:build live

package live

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// bank describes the service in testdata/bank, with these paths as endpoints. It states no rule and no contract.
func bank(t *testing.T, more string, paths ...string) target.Target {
	t.Helper()
	program := built(t, "bank")
	schema, err := filepath.Abs("testdata/bank/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf("name: bank\nstart: {command: [%s]}\nidle: true\nschema: {file: %s}\nevidence: {executions: \"SELECT id, id AS key FROM payments\"}\n%sendpoints:\n", program, schema, more)
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		text += fmt.Sprintf("  %s: {path: /%s}\n", endpointOf(path), path)
	}
	described, err := target.Parse("bank.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return described
}

// endpointOf names the endpoint of a path such as wrong/withdraw: withdraw.
func endpointOf(path string) string {
	kind, name, _ := strings.Cut(path, "/")
	if kind == "right" {
		name = "right-" + name
	}
	return strings.ReplaceAll(name, "?isolation=", "-")
}

// pair is two paths of the bank, and what a person would say about them; "" if they are right.
type pair struct {
	paths string
	keys  rig.KeyUse
	says  string
}

// explorePairs explores pairs on the same servers and the same database.
func explorePairs(t *testing.T, pairs []pair) {
	t.Helper()
	var paths []string
	for _, p := range pairs {
		paths = append(paths, strings.Fields(p.paths)...)
	}
	first := endpointOf(paths[0])
	x := open(t, rig.Options{Target: bank(t, "", paths...), Together: []string{first, first}, Quiet: quietFor})
	for _, p := range pairs {
		a, b, _ := strings.Cut(p.paths, " ")
		if err := x.SetEndpoints(t.Context(), []string{endpointOf(a), endpointOf(b)}, p.keys); err != nil {
			t.Fatal(err)
		}
		got := search(t, x, explore.Options{Preemptions: schedule.Unbounded, Symmetry: true})
		if p.says == "" {
			clean(t, got)
			continue
		}
		if got.Schedule == nil || len(got.Schedule.Outcome.Violated) != 1 || got.Schedule.Outcome.Violated[0].Harm != p.says {
			t.Errorf("%s: %s, open %q", p.paths, got.Sentence(), got.Open)
			if got.Schedule != nil {
				t.Errorf("got  %+v\nwant %s", got.Schedule.Outcome.Violated, p.says)
			}
		}
	}
}

func TestRequestsThatEndLikeNoSerialOrderAreConvictedWithoutARule(t *testing.T) {
	t.Parallel()
	explorePairs(t, []pair{
		// A lost update, by two equal requests and by different ones.
		{"wrong/withdraw wrong/withdraw", "", "accounts.balance is 50 instead of 0"},
		{"wrong/withdraw right/deposit", "", "accounts.balance is 50 instead of 80"},
		// A write skew: each takes from another account.
		{"wrong/checking wrong/savings", "", "accounts.balance is -50, while it is -50 in another row"},
		{"wrong/redeem wrong/redeem", "", "2 new rows in payouts instead of 1"},              // a double spend
		{"wrong/book wrong/book", "", "2 new rows in bookings instead of 1"},                 // a phantom
		{"wrong/signup wrong/signup", "", "2 new rows in members instead of 1"},              // a unique check by SELECT
		{"wrong/buy wrong/buy", "", "goods.stock is -1 instead of 0"},                        // stock below zero
		{"wrong/refund right/void", "", "payments.status became both refunded and voided"},   // a lost status transition
		{"wrong/invoice wrong/invoice", "", "invoices.number is 1 and 1 instead of 1 and 2"}, // a counter by read-modify-write
		{"wrong/there wrong/back", "", "accounts.balance is 100 again"},                      // a transfer with a partial effect
		{"wrong/order right/price", "", "payouts.amount is 90 instead of 50"},                // a decision by a value that is read again
		{"wrong/once wrong/once", rig.SameKey, "accounts.balance is 80 instead of 90"},       // a duplicate that is executed
	})
}

// The evidence shows the row that a request adds, and not the balance that it changes.
func TestABalanceThatADuplicateChangesAgainIsFoundWithoutARule(t *testing.T) {
	t.Parallel()
	for path, wrong := range map[string]bool{"wrong/once": true, "right/once": false} {
		described := bank(t, "", path)
		described.Evidence.Executions = "SELECT key AS id, key FROM keys"
		got, err := open(t, rig.Options{Target: described, Endpoint: endpointOf(path), Quiet: quietFor}).Explore(t.Context(), explore.Options{Preemptions: explore.Rising, Symmetry: true, Reduce: true})
		if err != nil {
			t.Fatal(err)
		}
		if !wrong {
			clean(t, got)
			if got.Compared == 0 {
				t.Errorf("%s: no balance was compared", path)
			}
		} else if got.Schedule == nil || !strings.HasPrefix(got.Schedule.Outcome.Violated[0].Sentence, "accounts.balance changed by ") {
			t.Errorf("%s: %s, open %q: %+v", path, got.Sentence(), got.Open, got.Schedule)
		}
	}
}

func TestRightRequestsEndLikeASerialOrder(t *testing.T) {
	t.Parallel()
	explorePairs(t, []pair{
		{"right/withdraw right/withdraw", "", ""},
		{"right/withdraw right/deposit", rig.NoKeys, ""},
		{"right/checking right/savings", "", ""},
		{"right/redeem right/redeem", "", ""},
		{"right/book right/book", "", ""},
		{"right/signup right/signup", "", ""},
		{"right/buy right/buy", "", ""},
		{"right/refund right/void", "", ""},
		{"right/invoice right/invoice", "", ""},
		{"right/there right/back", "", ""},
		{"right/order right/price", "", ""},
		{"right/once right/once", rig.SameKey, ""},
	})
}

// A transaction that PostgreSQL cannot serialize is refused with 503 and leaves nothing.
func TestStricterIsolationMakesWrongRequestsRight(t *testing.T) {
	t.Parallel()
	var pairs []pair
	for _, p := range []string{
		"wrong/withdraw?isolation=repeatable-read", "wrong/refund?isolation=repeatable-read", "right/buy?isolation=repeatable-read", "right/book?isolation=serializable",
		"wrong/withdraw?isolation=serializable", "wrong/book?isolation=serializable", "wrong/signup?isolation=serializable",
	} {
		pairs = append(pairs, pair{p + " " + p, "", ""})
	}
	explorePairs(t, append(pairs,
		pair{"wrong/checking?isolation=serializable wrong/savings?isolation=serializable", "", ""},
		pair{"wrong/checking?isolation=repeatable-read wrong/savings?isolation=repeatable-read", "", "accounts.balance is -50, while it is -50 in another row"}, // it does not help against write skew
	))
}

func TestPairsAreRankedByDamage(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: bank(t, "reduction: true\n", "wrong/redeem", "wrong/refund", "right/void"), Together: []string{"refund", "refund"}, Quiet: quietFor})
	pairs, err := x.ExplorePairs(t.Context(), reduced, func([]string) {})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range pairs.Pairs {
		got = append(got, strings.TrimSpace(strings.Join(p.Endpoints, "+")+" "+p.Damage().String()))
	}
	want := []string{
		"refund+refund wrong amounts", "redeem+redeem wrong amounts", "refund+right-void wrong or lost rows", "redeem+refund", "redeem+right-void", "right-void+right-void",
	}
	if diff := cmp.Diff(want, got); diff != "" || pairs.Exit() != 1 {
		t.Errorf("%s:\n%s", pairs.Sentence(), diff)
	}
}

func TestInterruptedPairsDoNotPass(t *testing.T) {
	t.Parallel()
	correct := bank(t, "reduction: true\n", "right/refund", "right/void")
	x := open(t, rig.Options{Target: correct, Together: []string{"right-void", "right-void"}, Quiet: quietFor})
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	pairs, err := x.ExplorePairs(ctx, reduced, func(pair []string) {
		if pair[0] != pair[1] { // the second pair
			interrupt()
		}
	})
	if err == nil || pairs.Exit() != 5 || !strings.Contains(pairs.Sentence(), "after 1 of 3 pairs") {
		t.Errorf("%s; %v", pairs.Sentence(), err)
	}
}

func TestALostUpdateReplaysFromItsFile(t *testing.T) {
	t.Parallel()
	o := rig.Options{Target: bank(t, "", "wrong/withdraw", "right/deposit"), Together: []string{"withdraw", "right-deposit", "withdraw"}, Quiet: quietFor}
	got := search(t, open(t, o), explore.Options{Preemptions: 1})
	if got.Schedule == nil || !got.Schedule.Outcome.Breaks(invariant.Serializable) {
		t.Fatalf("%s, open %q", got.Sentence(), got.Open)
	}
	x := open(t, rig.Options{Target: o.Target, Quiet: quietFor}.FromSetup(got.Schedule.Setup))
	scenario, err := x.Scenario()
	if err != nil {
		t.Fatal(err)
	}
	again, err := explore.Replay(t.Context(), x.System(scenario), got.Schedule)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(shape(got.Schedule), shape(again)); diff != "" {
		t.Errorf("it ended otherwise:\n%s", diff)
	}
}

// What cannot be compared leaves the result open, and the result says what to do.
func TestWhatIsNotComparedIsNotCalledHeld(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		path, more, says string
		exit             int
	}{
		"a short number that differs":      {"right/timed", "", "write not_compared: [timings.took]", 5},
		"which the target file leaves out": {"right/timed", "not_compared: [timings.took]\n", "", 0},
		"a state in memory":                {"wrong/cached", "", "The service keeps data outside this database", 5},
		"a request that never succeeds":    {"right/nothing", "", "always got 404, so it was not tested", 5},
	} {
		t.Run(name, func(t *testing.T) {
			endpoint := endpointOf(c.path)
			x := open(t, rig.Options{Target: bank(t, c.more, c.path), Together: []string{endpoint, endpoint}, Quiet: quietFor})
			got := search(t, x, explore.Options{Preemptions: schedule.Unbounded, Symmetry: true})
			if got.Exit() != c.exit || !strings.Contains(strings.Join(got.Open, "\n"), c.says) {
				t.Errorf("%s, open %q", got.Sentence(), got.Open)
			}
		})
	}
}

func TestRequestsInOneProcessAreJudgedToo(t *testing.T) {
	t.Parallel()
	for path, exit := range map[string]int{"wrong/withdraw": 1, "right/withdraw": 0} {
		endpoint := endpointOf(path)
		x := open(t, rig.Options{Target: bank(t, "", path), Together: []string{endpoint, endpoint}, OneProcess: true, Quiet: quietFor})
		if got := search(t, x, explore.Options{Preemptions: schedule.Unbounded, Symmetry: true}); got.Exit() != exit || x.Processes() != 1 {
			t.Errorf("%s: %s, open %q", path, got.Sentence(), got.Open)
		}
	}
}
