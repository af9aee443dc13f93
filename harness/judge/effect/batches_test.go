package effect_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func parcel(id int, state string) []byte {
	return fmt.Appendf(nil, `{"id": %d, "key": "key-of-parcel-%d", "state": %q}`, id, id, state)
}

func fee(tx string, id, parcel int, kind string) effect.Change {
	row := fmt.Appendf(nil, `{"id": %d, "parcel": %d, "kind": %q}`, id, parcel, kind)
	return effect.Change{Store: effect.Postgres, Tx: tx, Table: "fees", Row: fmt.Sprint(id), New: row}
}

func sendParcel(id int) []effect.Change {
	tx := fmt.Sprint(id)
	return []effect.Change{
		{Store: effect.Postgres, Tx: tx, Table: "parcels", Row: tx, New: parcel(id, "new")}, fee(tx, 100+3*id, id, "postage"),
	}
}

// weigh is a job that gives each of some parcels a fee.
func weigh(kind string, parcels ...int) (changes []effect.Change) {
	for _, id := range parcels {
		changes = append(changes, fee("job", 900+id, id, kind), effect.Change{
			Store: effect.Postgres, Tx: "job", Table: "parcels", Row: fmt.Sprint(id), Old: parcel(id, "new"), New: parcel(id, "weighed"),
		})
	}
	return changes
}

func TestAJobForOtherOperationsIsNoWorkOfATrial(t *testing.T) {
	f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{NoEvidence: true, Workers: true, Scheduler: true, Once: []string{"fees"}}}
	for id := 1; id <= 3; id++ {
		w := effect.Window{Kind: effect.Fresh, Key: fmt.Sprint("key-of-parcel-", id), Answer: fmt.Sprintf(`{"id": %d}`, id), Changes: sendParcel(id)}
		again := effect.Window{Kind: effect.Repetition, Key: w.Key, Answer: w.Answer}
		f.Controls = append(f.Controls, w, again)
	}
	for name, c := range map[string]struct {
		job     []effect.Change
		doubled bool
	}{
		"for earlier parcels":               {weigh("surcharge", 7, 8), false},
		"for one earlier parcel":            {weigh("surcharge", 8), false},
		"for this parcel among others":      {weigh("surcharge", 8, 9), false},
		"for this parcel alone":             {weigh("surcharge", 9), true},
		"that does the usual work again":    {weigh("postage", 7, 8), true},
		"that leaves no trace of its turn":  {[]effect.Change{fee("job", 907, 7, "surcharge"), fee("job", 908, 8, "surcharge")}, true},
		"that also charges a further order": {append(weigh("surcharge", 7, 8), fee("job", 909, 9, "surcharge")), true},
	} {
		w := effect.Window{Kind: effect.Tested, Operations: effect.Operations{Done: 1}, Changes: slices.Concat(sendParcel(9), c.job)}
		got := effect.Classify(f).Compare(w)
		if doubled := slices.Contains(got.Effects(), effect.Place{Table: "fees"}); doubled != c.doubled || !doubled && len(got.Differences) > 0 {
			t.Errorf("a job %s: %+v", name, got.Differences)
		}
	}
}
