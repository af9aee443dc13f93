package workload

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Rows that name only {{unique}} must still tell similar keys apart.
func TestSimilarKeysAreValidAndHaveTokensOfTheirOwn(t *testing.T) {
	for format, pairs := range map[string]int{"uuid4": 3, "uuid7": 3, "quoted": 3, "opaque": 5} {
		version := uuid.Version(4)
		if format == "uuid7" {
			version = 7
		}
		operations := map[int64]history.Operation{}
		found, tokens := 0, map[string]bool{}
		for o := range mustPlan(t, Phase{Shape: "situations", Keys: 1}, "name: shop", "name: shop\nkey: {format: "+format+"}").Operations() {
			operations[o.ID] = o
			if o.Spelling != contract.SimilarKey.Probe() {
				continue
			}
			found++
			first := operations[o.After]
			if first.Key == o.Key || len(first.Key) != len(o.Key) || first.User != o.User || first.Token == o.Token || o.Differs == "" {
				t.Errorf("%s: %+v after %+v", format, o, first)
			}
			tokens[o.Token], tokens[first.Token] = true, true
			if id, err := uuid.Parse(o.Key); format != "opaque" && (err != nil || id.Variant() != uuid.RFC4122 || id.Version() != version) {
				t.Errorf("%s: %s is no such UUID: %v", format, o.Key, err)
			}
		}
		if found != pairs || len(tokens) != 2*pairs {
			t.Errorf("%s: %d pairs with %d tokens, want %d pairs", format, found, len(tokens), pairs)
		}
	}
}

func TestARespelledBodyHasTheSameValues(t *testing.T) {
	for body, want := range map[string]int{
		`{}`:                   1,
		`{"a":1}`:              1,
		`{"a": "x", "b": [1]}`: 3,
		`{"at": "10:00, {then} \"b\"", "é": {"c": "d:\"e", "f": null}, "g": 1.0}`: 3,
	} {
		var original any
		if err := json.Unmarshal([]byte(body), &original); err != nil {
			t.Fatal(err)
		}
		list := spellingVariants(body)
		if len(list) != want {
			t.Errorf("%s: %d spellings, want %d", body, len(list), want)
		}
		for _, s := range list {
			var same any
			if err := json.Unmarshal([]byte(s.body), &same); err != nil || !reflect.DeepEqual(original, same) || s.body == body {
				t.Errorf("%s: %s, %s: %v", body, s.differs, s.body, err)
			}
		}
	}
}
