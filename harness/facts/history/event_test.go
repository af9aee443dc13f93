package history

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestAFaultOfAnOlderFileAffectsWhatItsTextNames(t *testing.T) {
	both, other := []Part{PartStore, PartDatabase}, []Part{PartOther}
	for on, want := range map[string][]Part{
		"store of all replicas": {PartStore}, "store (table idempotency_keys)": {PartStore},
		"database of replica 2": {PartDatabase}, "database (table accounts)": {PartDatabase},
		"both of all replicas": both, "both paths of replica 1": both, "postgres": both, "pgbouncer": both, "replica 1": both, "replicas, all": both,
		"records": {PartRecords}, "jobs": {PartRecords}, "redis": append(both, PartRecords),
		"flags": other, "provider": other, "clocks": other, "clock of replica 1": other,
	} {
		if got := readEvent(t, `{"fault":{"id":1,"on":%q}}`, on).Fault.Affects; !cmp.Equal(got, want) {
			t.Errorf("%s affects %v, want %v", on, got, want)
		}
	}
}

func TestANoteOfAnOlderFileHasItsFactsFromItsText(t *testing.T) {
	for _, want := range []Note{
		{Kind: "flag", Text: "new_orders_disabled=true", Flag: "new_orders_disabled", Value: true},
		{Kind: "flag", Text: "idempotency_middleware=false", Flag: "idempotency_middleware"},
		{Kind: "flag", Text: "idempotency_middleware"},
		{Kind: "erased", Text: "4", User: 4},
		{Kind: "erased", Text: "four"},
		{Kind: "expired", Text: "k 4 POST /orders", Key: "k", User: 4, Endpoint: "POST /orders"},
		{Kind: "expired", Text: "expired"},
		{Kind: "late", Text: "1.5s", TookNS: int64(1500 * time.Millisecond)},
		{Kind: "late", Text: "40"},
		{Kind: "phase", Text: "4"},
	} {
		if got := readEvent(t, `{"note":{"kind":%q,"text":%q}}`, want.Kind, want.Text).Note; *got != want {
			t.Errorf("read %+v, want %+v", *got, want)
		}
	}
}

func readEvent(t *testing.T, line string, values ...any) (e Event) {
	t.Helper()
	if err := json.Unmarshal(fmt.Appendf(nil, line, values...), &e); err != nil {
		t.Fatal(err)
	}
	return e
}
