package effect

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"
)

// signedSessions is a service that saves its session at each attempt, compressed and signed with the time.
type signedSessions struct {
	content func(attempts int) string
	orders  bool

	now      time.Time
	attempts int
	row      []byte
}

func (s *signedSessions) save() Change {
	var data bytes.Buffer
	packer := zlib.NewWriter(&data)
	_, _ = packer.Write([]byte(s.content(s.attempts)))
	_ = packer.Close()
	s.now = s.now.Add(400 * time.Millisecond)
	old := s.row
	s.row = fmt.Appendf(nil, `{"data": ".%s:%x", "until": %d}`,
		base64.RawURLEncoding.EncodeToString(data.Bytes()), s.now.Unix(), s.now.Unix()+day)
	return Change{Store: Postgres, Tx: s.now.String(), Table: "a", Row: "k3J9x2LmQ8w7Zr5T", Old: old, New: s.row}
}

func (s *signedSessions) window(kind Kind, saves int) Window {
	w := Window{Kind: kind}
	if kind != Repetition {
		s.attempts, w.Done = 0, 1
		s.save()
	}
	if kind != Repetition && s.orders {
		w.Changes = []Change{{Store: Postgres, Tx: "1", Table: "orders", Row: "1", New: []byte(`{"id": 1, "cents": 500}`)}}
	}
	for range saves {
		s.attempts++
		w.Changes = append(w.Changes, s.save())
	}
	w.End = s.now
	return w
}

func TestASessionFailsNothingAndHidesNoRepetition(t *testing.T) {
	adds := func(n int) string { return fmt.Sprintf(`{"cart": {"7": %d}}`, 1+2*n) }
	addsOnce := func(n int) string { return adds(min(n, 1)) }
	addsInARace := func(n int) string { return adds(min(n, 1) + n/4) }
	flashes := func(n int) string { return `{"notes": [` + strings.Repeat(`[25, "It is saved"], `, n) + `0]}` }
	for name, c := range map[string]struct {
		service signedSessions
		once    []string
		saves   int
		want    string
	}{
		"a lost write":               {signedSessions{content: addsOnce, orders: true}, nil, 0, "assumes"},
		"a lost write under once":    {signedSessions{content: addsOnce, orders: true}, []string{"a.data.cart"}, 0, "fails"},
		"a new signature under once": {signedSessions{content: addsOnce, orders: true}, []string{"a"}, 4, ""},
		"messages":                   {signedSessions{content: flashes, orders: true}, nil, 4, "assumes"},
		"messages beside once":       {signedSessions{content: flashes, orders: true}, []string{"a.data.cart"}, 4, ""},
		"a quantity beside an order": {signedSessions{content: adds, orders: true}, nil, 1, "asks assumes"},
		"a quantity in a race":       {signedSessions{content: addsInARace, orders: true}, nil, 4, "asks assumes"},
		"only a quantity":            {signedSessions{content: adds}, nil, 1, "asks repeats assumes"},
		"no other work":              {signedSessions{content: addsOnce}, nil, 1, "asks idles assumes"},
	} {
		s, start := &c.service, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		s.now = start
		m := Classify(Facts{
			Declared: Declared{Rewound: true, Identical: true, NoEvidence: true, Once: c.once, Sessions: []Session{{Table: "a"}}},
			Started:  start,
			Controls: []Window{s.window(Fresh, 1), s.window(Repetition, 1), s.window(Repetition, 1), s.window(Fresh, 1), s.window(Fresh, 1)},
		})
		controls, tested := m.Controls(), m.Compare(s.window(Tested, c.saves))
		var got []string
		note := func(word string, holds bool) {
			if holds {
				got = append(got, word)
			}
		}
		failures := len(controls.Effects()) + len(tested.Effects())
		note("fails", failures > 0)
		note("asks", len(controls.Differences)+len(tested.Differences) > failures || !controls.Complete() || !tested.Complete())
		note("repeats", len(m.Repeats()) > 0)
		note("idles", m.OnlySession() != "")
		note("assumes", len(controls.Assumed) > 0)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q\n%+v\n%+v", name, got, c.want, controls, tested)
		}
	}
}
