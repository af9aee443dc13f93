package evidence

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// some are texts that rows may hold, the awkward ones among them.
var some = rapid.SampledFrom([]string{"", "a", "0b9f4a86-2f3e-4a55-9f4e-0a3f2f1f3c11", `{"a":"b\"c\\"}`, "ü€😀", "\x00\x1f\u2028<&>", `\`, `"`, "}],{", "\xff"})

var numbers = rapid.SampledFrom([]int64{0, 1, -1, 42, 1 << 40, -1 << 62, 1<<63 - 1})

var rowsOfAnyKind = rapid.Custom(func(t *rapid.T) Set {
	text := func() string { return some.Draw(t, "text") }
	number := func() int64 { return numbers.Draw(t, "number") }
	audit := rapid.Custom(func(*rapid.T) Audit {
		return Audit{ID: text(), Execution: text(), User: number(), Endpoint: text(), Key: text(), Operation: number(), Action: text(), Hash: text(), Code: int(number()), At: text()}
	})
	set := Set{Schema: Schema, Scanned: number(), Counters: map[string]float64{text(): 1.5}}
	set.Opening = []Account{{User: number(), Positions: map[string]int64{text(): number()}}}
	set.Audits = rapid.SliceOfN(audit, 0, 200).Draw(t, "audits")
	set.Replays = rapid.SliceOf(audit).Draw(t, "replays")
	set.Orders = rapid.SliceOf(rapid.Custom(func(*rapid.T) Order {
		return Order{ID: text(), Execution: text(), Leg: int(number()), User: number(), Endpoint: text(), Key: text(), Operation: number(), Symbol: text(), Side: text(), Quantity: number(), AmountCents: number(), Status: text(), At: text()}
	})).Draw(t, "orders")
	set.Records = rapid.SliceOf(rapid.Custom(func(*rapid.T) Record {
		return Record{ID: text(), Key: text(), User: number(), Endpoint: text(), Hash: text(), Status: text(), Code: int(number()), Body: text(), CreatedUS: number(), LockedUS: number(), ExpiresUS: number()}
	})).Draw(t, "records")
	set.Secrets = []history.Row{{Table: text(), Fields: map[string]string{text(): text()}}}
	set.Charges = []Charge{{ID: text(), User: number()}}
	return set
})

// What Save writes is understood row by row, and means what encoding/json makes of it.
func TestWhatIsSavedIsReadAsEncodingJSONWould(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		path := filepath.Join(dir, "evidence.json")
		if err := Save(path, rowsOfAnyKind.Draw(t, "set")); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		sameAsEncodingJSON(t, b, true)
	})
}

type fataler interface{ Fatalf(string, ...any) }

func sameAsEncodingJSON(t fataler, b []byte, must bool) {
	fast, err := decode("", b, nil, nil)
	if err != nil {
		if must {
			t.Fatalf("%v: %s", err, b)
		}
		return
	}
	var slow Set
	if err := json.NewDecoder(bytes.NewReader(b)).Decode(&slow); err != nil {
		return // as a rule, a text that it refuses for its encoding
	}
	if diff := cmp.Diff(slow, fast); diff != "" && must {
		t.Fatalf("%s", diff)
	}
	packed := new(Replays)
	set, err := decode("", b, packed, nil)
	if err != nil || (set.Replays == nil) != (fast.Replays == nil) || len(set.Replays) > 0 {
		t.Fatalf("packed: %v, %d replays left", err, len(set.Replays))
	}
	sameReplays(t, fast.Replays, packed)
}

func sameReplays(t fataler, want []Audit, packed *Replays) {
	if packed.Len() != len(want) {
		t.Fatalf("%d of %d replays", packed.Len(), len(want))
	}
	for i := range want {
		if got := packed.At(i); got != want[i] {
			t.Fatalf("replay %d: %+v, want %+v", i, got, want[i])
		}
		if place, common := packed.Common(i); place >= packed.Shared() || common.Key != want[i].Key || common.Code != want[i].Code || packed.Operation(i) != want[i].Operation {
			t.Fatalf("replay %d shares %+v at %d, want %+v", i, common, place, want[i])
		}
	}
}

// Several blocks of rows, and several rows that share what they have, in turn.
func TestPackedReplaysAreTheRowsThatWerePacked(t *testing.T) {
	var rows []Audit
	for i := range 3*replayBlockRows + 7 {
		a := Audit{ID: strconv.Itoa(i), User: int64(i % 3), Endpoint: "POST /o", Key: "k" + strconv.Itoa(i%5), Operation: int64(i), Code: 200 + i%2, At: strings.Repeat("t", i%9)}
		rows = append(rows, a)
	}
	packed := PackReplays(rows)
	sameReplays(t, rows, packed)
	if packed.Shared() != 30 {
		t.Errorf("%d different ones are kept, of 30", packed.Shared())
	}
	if PackReplays(nil) != nil || PackReplays(nil).Len() != 0 || PackReplays([]Audit{}) == nil {
		t.Error("no rows and no list of rows are the same")
	}
}

func FuzzEvidenceIsReadOrRefused(f *testing.F) {
	for _, s := range []string{
		`{"schema":1,"orders":[{"id":"1","leg":1,"key":"k"}],"audits":null,"replays":[],"records":[{"body":"{\"a\":1}"}]}`,
		`{"orders":[{"id":"1"},{"ID":"2","id":null}]}`, `{"orders":[{}]}`, `{"orders":[{"id":"1",}]}`, `{"orders":[[{}]]}`, `{}`, `{"a":1,"a":2}`,
		`{"scanned":12}`, `{"scanned":01}`, ` { "orders" : [ { "id" : "\u00e9" } ] } `, `{"audits":[{"code":1.0}]}`, `{"Orders":[{"id":"1"}]}`, `{"Replays":[{"id":"1"}]}`, "[]",
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) { sameAsEncodingJSON(t, b, false) })
}

func TestRowLongerThanTheBufferIsReadWhole(t *testing.T) {
	path := filepath.Join(t.TempDir(), "evidence.json")
	long := strings.Repeat(`{"a":"`, 1<<18)
	saved := Set{Records: []Record{{ID: "1", Body: long}, {ID: "2"}}}
	if err := Save(path, saved); err != nil {
		t.Fatal(err)
	}
	got, err := Load(path)
	if err != nil || len(got.Records) != 2 || got.Records[0].Body != long {
		t.Fatalf("%d records, %v", len(got.Records), err)
	}
}

func TestASetIsSavedAsEncodingJSONWritesIt(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		set := rowsOfAnyKind.Draw(t, "set")
		set.Opening[0].Positions["replays"] = 1
		set.Closing = []Account{{Positions: map[string]int64{`"replays":[`: 1}}}
		if rapid.Bool().Draw(t, "without the query") {
			set.Replays = nil
		}
		var got, want bytes.Buffer
		e := json.NewEncoder(&want)
		e.SetEscapeHTML(false)
		if err := errors.Join(encode(&got, set, nil), e.Encode(set)); err != nil || got.String() != want.String() {
			t.Fatalf("%v:\n%s\nwant\n%s", err, &got, &want)
		}
		packed := PackReplays(set.Replays)
		set.Replays = set.Replays[:0]
		got.Reset()
		if err := encode(&got, set, packed); err != nil || got.String() != want.String() {
			t.Fatalf("packed, %v:\n%s\nwant\n%s", err, &got, &want)
		}
	})
}
