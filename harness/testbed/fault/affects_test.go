package fault

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Files from before history.Fault.Affects say what a fault affects in their texts alone.
func TestAFaultAffectsWhatItsTextAloneSays(t *testing.T) {
	for _, kind := range Kinds {
		for _, on := range kind.On {
			for _, s := range []Spec{{On: on}, {On: on, Replica: 1}, {On: on, Table: "accounts"}} {
				f := Fault{Spec: s, kind: kind}
				want := f.event(history.FaultBegan, 0)
				older := want
				older.Affects = nil
				b, err := json.Marshal(history.Event{Fault: &older})
				if err != nil {
					t.Fatal(err)
				}
				var got history.Event
				if err := json.Unmarshal(b, &got); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, *got.Fault); diff != "" || len(want.Affects) == 0 {
					t.Errorf("%s on %s: %s", kind.Name, want.On, diff)
				}
			}
		}
	}
}
