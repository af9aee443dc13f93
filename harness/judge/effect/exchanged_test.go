package effect

import (
	"fmt"
	"testing"
)

func TestATicketThatIsExchangedTwiceIsDoubledWork(t *testing.T) {
	ticket := func(id int, code string) []byte { return fmt.Appendf(nil, `{"id": %d, "code": %q}`, id, code) }
	for request, class := range map[string]Class{`{"code": "old"}`: Effect, `{}`: Ambiguous} {
		window := func(kind Kind, code string, ids ...int) Window {
			w := Window{Kind: kind, Operations: Operations{Done: 1}, Request: request, Answer: fmt.Sprintf(`{"next": %q}`, code)}
			w.Changes = []Change{{Store: Postgres, Tx: "1", Table: "tickets", Row: "1", Old: ticket(1, "old")}}
			for _, id := range ids {
				w.Changes = append(w.Changes, Change{Store: Postgres, Tx: fmt.Sprint(id), Table: "tickets", Row: fmt.Sprint(id), New: ticket(id, code)})
			}
			return w
		}
		m := Classify(Facts{Declared: Declared{Rewound: true}, Controls: []Window{
			window(Fresh, "early", 2), {Kind: Repetition}, {Kind: Repetition}, window(Fresh, "early", 3), window(Fresh, "early", 4),
		}})
		if got := m.Compare(window(Tested, "late", 5)).Differences; len(got) > 0 {
			t.Errorf("%s once: %+v", request, got)
		}
		got := m.Compare(window(Tested, "late", 6, 7)).Differences
		if len(got) != 1 || got[0].Class != class || class == Ambiguous && !got[0].Stays || class == Effect && len(got[0].Example) != 2 {
			t.Errorf("%s twice: %+v", request, got)
		}
	}
}
