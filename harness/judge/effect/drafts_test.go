package effect

import (
	"fmt"
	"testing"
)

func TestASpareDraftIsNoExecutionUnlessItIsConfirmed(t *testing.T) {
	const create = "POST /v1/payment_intents at api.stripe.com"
	draft := Change{Store: Calls, Table: create, New: []byte(`{"body": {"amount": "300"}}`)}
	confirmed := Change{Store: Calls, Table: create, New: []byte(`{"body": {"amount": "300", "confirm": true}}`)}
	loan := func(id int) Change {
		return Change{Store: Postgres, Table: "loans", Row: fmt.Sprint(id), New: fmt.Appendf(nil, `{"id": %d}`, id)}
	}
	f := Facts{Declared: Declared{OnceCalls: []string{create}, Drafts: []string{create}}}
	for n := range 3 {
		f.Controls = append(f.Controls, Window{Kind: Fresh, Changes: []Change{loan(n), draft}}, Window{Kind: Repetition})
	}
	for name, c := range map[string]struct {
		spare       Change
		differences int
	}{"a draft": {draft, 0}, "a payment": {confirmed, 1}} {
		got := Classify(f).Compare(Window{Kind: Tested, Operations: Operations{Done: 1}, Changes: []Change{loan(9), draft, c.spare}})
		if len(got.Differences) != c.differences {
			t.Errorf("%s: %+v", name, got.Differences)
		}
	}
}
