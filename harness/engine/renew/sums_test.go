package renew

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestOnlyTheAmountOfEachEntryIsMultiplied(t *testing.T) {
	entry := func(row string) effect.Change { return effect.Change{Table: "entries", New: []byte(row)} }
	fresh := []effect.Window{{Request: `{"from": 1, "to": 2, "amount": "3.00"}`, Changes: []effect.Change{
		entry(`{"account_id": 1, "side": 2, "cents": -300, "after": 9700, "note": "rent"}`),
		entry(`{"account_id": 1, "side": 7, "cents": "300", "after": 300, "note": "rent"}`),
		{Table: "wallets", Old: []byte(`{"cents": 600}`), New: []byte(`{"cents": 300}`)},
	}}}
	if got := Sums(fresh, 50); len(got) != 1 || got[0].Table != "entries" || got[0].Column != "cents" || got[0].By != 50 {
		t.Errorf("%+v", got)
	}
}
