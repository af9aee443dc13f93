//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// What takes minutes to find out by run and explore, the check says at once.
func TestTheCheckOfATargetFilePredictsWhatWillBeJudged(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		changes []string
		want    []string // in this order
		fails   bool
	}{
		{"right", nil, []string{
			"run: the scenario stalled-worker will be left out: the target file lacks lock_lifetime", "run: these scenarios will run: answers, race, mismatch, ",
			"not checked: answer-fresh", "not checked: always: write", "explore: it will put",
		}, false},
		{"of its own", []string{inTransaction, "[./orders, -mode, transaction, -busy]", "evidence:", "always: [SELECT * FROM shop_orders WHERE quantity < 0]\nevidence:"}, []string{
			"always.1: returns no row", "explore: it will put",
		}, false},
		{"queue", []string{inTransaction, slowQueue}, []string{"effects_within: missing; the execution appeared ", "add this line to the target file: effects_within: "}, true},
	} {
		var said []string
		failed := false
		_, err := preflight.CheckAndPropose(t.Context(), explored, orders(t, c.changes...), t.TempDir(), func(r preflight.CheckNote) {
			failed = failed || r.Kind == preflight.Fails
			said = append(said, r.Text)
		})
		if err != nil || failed != c.fails {
			t.Errorf("%s: %v, failed %v", c.name, err, failed)
		}
		at := 0
		for _, want := range c.want {
			next := slices.IndexFunc(said[at:], func(text string) bool { return strings.Contains(text, want) })
			if next < 0 {
				t.Errorf("%s: %q is not said, or not in this place:\n%s", c.name, want, strings.Join(said, "\n"))
				break
			}
			at += next
		}
	}
}
