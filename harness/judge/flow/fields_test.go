package flow

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

var confirmation = effect.Change{
	Store: effect.Calls, Table: "MAIL /any-subject at SMTP", New: []byte(`{"body": "To: a@example.com\nSubject: Thank you\n\n"}`),
}

// notice is an event with its type in a field that no list knows.
func notice(kind, order string, changes ...effect.Change) Step {
	return Step{
		Route: "POST /notices", Request: fmt.Sprintf(`POST /notices {"what": %q, "about": %q}`, kind, order),
		Fields: Fields{"what": {kind, true}, "about": {Value: order}}, Changes: changes,
	}
}

func moveOrder(number, from, to string) effect.Change {
	row := func(state string) []byte {
		return fmt.Appendf(nil, `{"id": 7, "number": %s, "state": %q}`, number, state)
	}
	return effect.Change{Store: effect.Postgres, Table: "orders", Row: "7", Old: row(from), New: row(to)}
}

func TestTwoEventsAboutOneRowAreFoundHoweverItsNumberIsSpelt(t *testing.T) {
	for _, stored := range []string{`"100042"`, `100042`, `"2027/0042"`, `"QXRTZK"`, `"R-42"`} {
		number := strings.Trim(stored, `"`)
		found := Confirm(Find([]Step{
			notice("PENDING", number, moveOrder(stored, "new", "waiting"), confirmation),
			notice("SETTLED", number, moveOrder(stored, "waiting", "paid"), confirmation),
		}), nil)
		const want = `Two steps each sent the same mail "Thank you", for row 7 of orders: the events PENDING and SETTLED.`
		if len(found) != 1 || found[0].Sentence() != want {
			t.Errorf("%s: %+v", stored, found)
		}
	}
}

func TestEventsAboutTwoOrdersAreNoFlow(t *testing.T) {
	found := Find([]Step{
		notice("PENDING", "100041", moveOrder(`"100042"`, "new", "waiting"), confirmation),
		notice("SETTLED", "100042", moveOrder(`"100042"`, "waiting", "paid"), confirmation),
	})
	if len(found) > 0 {
		t.Errorf("%+v", found)
	}
}

func TestEventsWithoutARowNeedTwoTypesAndOneObject(t *testing.T) {
	call := func(order string) effect.Change {
		return effect.Change{Store: effect.Calls, Table: "POST /parcels", New: []byte(`{"body": {"order": "` + order + `"}}`)}
	}
	for name, c := range map[string]struct {
		order, secondType string
		want              int
	}{
		"digits": {"100042", "SETTLED", 1}, "letters": {"QXRTZK", "SETTLED", 1}, "one type": {"100042", "PENDING", 0},
	} {
		steps := []Step{notice("PENDING", c.order, call(c.order)), notice(c.secondType, c.order, call(c.order))}
		if found := Find(steps); len(found) != c.want {
			t.Errorf("%s: %+v", name, found)
		}
	}
}

func TestARowAndACallThatShowOneObjectGiveOneQuestionWithBothNames(t *testing.T) {
	call := effect.Change{Store: effect.Calls, Table: "POST /parcels", New: []byte(`{"body": {"order": "100042"}}`)}
	found := Confirm(Find([]Step{
		notice("PENDING", "100042", moveOrder("100042", "new", "waiting"), call),
		notice("SETTLED", "100042", moveOrder("100042", "waiting", "paid"), call),
	}), nil)
	for _, name := range []string{"POST /parcels for one row of orders", "POST /parcels for two events"} {
		if len(found) != 1 || !found[0].In([]string{name}) {
			t.Errorf("%s: %+v", name, found)
		}
	}
}
