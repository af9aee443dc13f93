package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/go-faster/jx"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/klauspost/compress/gzip"
)

var fuzzLines = []string{
	`{"attempt":{"op":1,"n":1,"replica":1,"intended_ns":1,"sent_ns":2,"done_ns":3,"outcome":"returned","status":200,"body":"{\"a\":1}\u0001\n"}}`,
	`{"attempt":{"op":-1,"n":01,"outcome":"lost","body_b64":"/w=="}}`,
	`{"attempt":{"marked":true,"body":"\ud83d\ude00é","body":null}}`,
	`{"attempt":{"op":1,"n":1,"done_ns":9,"last_byte_ns":8,"outcome":"cut","cause":"gave_up","bytes_sent":311}}`,
	`{"fault":{"id":1,"name":"x","phase":"began"}}`,
	`{"note":{"at_ns":1,"kind":"phase","text":"x"},"fault":{}}`,
	`{"attempt":{"op":999999999999999999999}}`,
	`{"attempt":{}}`, `{}`, ``, `null`, `{"idemstorm":"end","lines":1}`,
}

// A line that encoding/json accepts means the same here. A line that it refuses may be accepted: the file's checksum shows damage.
func FuzzAttemptsAreReadAsByEncodingJSON(f *testing.F) {
	f.Add(int64(1), 200, "returned", "{\"a\":1}\u2028\n", true)
	f.Fuzz(func(t *testing.T, op int64, status int, outcome, body string, marked bool) {
		type plain struct { // without UnmarshalJSON
			Op      int64   `json:"op"`
			Status  int     `json:"status"`
			Outcome Outcome `json:"outcome"`
			Body    string  `json:"body"`
			Marked  bool    `json:"marked"`
		}
		line, err := json.Marshal(map[string]plain{"attempt": {op, status, Outcome(outcome), body, marked}})
		if err != nil {
			t.Fatal(err)
		}
		var want map[string]plain
		if err := json.Unmarshal(line, &want); err != nil {
			t.Fatal(err)
		}
		got, err := (&decoder{Decoder: jx.DecodeBytes(line)}).event()
		if err != nil {
			t.Fatal(err)
		}
		if a := got.Attempt; (plain{a.Op, a.Status, a.Outcome, string(a.Body), a.Marked}) != want["attempt"] {
			t.Fatalf("%+v, and not %+v", a, want["attempt"])
		}
	})
}

func FuzzOperationsAreReadAsTheyWereWritten(f *testing.F) {
	f.Add(int64(1), "a", []byte("x"), int64(3), true)
	f.Fuzz(func(t *testing.T, id int64, key string, body []byte, after int64, twin bool) {
		want := Operation{ID: id, Keys: []string{key, ""}, Key: key, Body: body, After: after, Twin: twin}
		line := AppendOperation(nil, &want)
		got, err := (&decoder{Decoder: jx.DecodeBytes(line)}).operation()
		if err != nil {
			t.Fatal(err)
		}
		var slow Operation
		if err := json.Unmarshal(line, &slow); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(slow, got, cmpopts.EquateEmpty()); diff != "" {
			t.Fatal(diff)
		}
	})
}

func FuzzReadNeverPanicsAndSortsItsErrors(f *testing.F) {
	f.Add(false, []byte{0x1f, 0x8b, 8, 0})
	f.Add(true, bytes.Join([][]byte{[]byte(`{"idemstorm":"history","schema":1}`), []byte(fuzzLines[0]), []byte(fuzzLines[10]), nil}, []byte("\n")))
	for _, l := range fuzzLines {
		f.Add(true, []byte(`{"idemstorm":"history","schema":1}`+"\n"+l+"\n"))
	}
	f.Fuzz(func(t *testing.T, compress bool, b []byte) {
		if compress {
			var z bytes.Buffer
			w := gzip.NewWriter(&z)
			_, _ = w.Write(b)
			_ = w.Close()
			b = z.Bytes()
		}
		path := filepath.Join(t.TempDir(), "h")
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := readAll(path); err != nil && !errors.Is(err, ErrTruncated) && !errors.Is(err, ErrCorrupt) {
			t.Fatalf("unsorted error %v", err)
		}
	})
}
