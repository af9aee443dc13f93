package effect_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// consumer books a transfer in a new row, and publishes an event, which may tell the id of that row.
type consumer struct{ announces bool }

func (consumer) row(n, id int) effect.Change {
	return effect.Change{
		Store: effect.Postgres, Tx: fmt.Sprint(id), Table: "bookings", Row: fmt.Sprint(id),
		New: fmt.Appendf(nil, `{"id": %d, "transfer": "transfer-%04d"}`, id, n),
	}
}

func (c consumer) event(n, id int) effect.Change {
	if !c.announces {
		id = 0
	}
	return effect.Change{
		Store: effect.Messages, Table: effect.MessagesTo + "booked",
		New: fmt.Appendf(nil, `{"payload": {"transfer": "transfer-%04d", "booking": %d}}`, n, id),
	}
}

func (consumer) window(kind effect.Kind, n int, changes ...effect.Change) effect.Window {
	w := effect.Window{Kind: kind, Key: fmt.Sprintf("transfer-%04d", n), End: time.Unix(1e9, 0), Changes: changes}
	if w.Request = fmt.Sprintf(`{"id": %q}`, w.Key); kind != effect.Repetition {
		w.Done = 1
	}
	return w
}

func (c consumer) model(declared effect.Declared, repeated ...effect.Change) *effect.Model {
	f := effect.Facts{Declared: declared, Started: time.Unix(1e9, 0)}
	for n := 1; n <= 4; n++ {
		f.Controls = append(f.Controls, c.window(effect.Fresh, n, c.row(n, n), c.event(n, n)), c.window(effect.Repetition, n, repeated...))
	}
	return effect.Classify(f)
}

func TestPublishedMessagesAreJudgedInBothDirections(t *testing.T) {
	outbox := effect.Declared{MayRepeat: []string{effect.MessagesTo + "booked"}}
	telling, silent := consumer{true}, consumer{}
	row, event, other := telling.row(9, 10), telling.event(9, 10), silent.event(9, 10)
	dead := effect.Change{Store: effect.Messages, Table: effect.DeadLettersIn + "dead", New: event.New}
	type changes = []effect.Change
	for name, c := range map[string]struct {
		consumer
		declared       effect.Declared
		atFault, after changes
		want           []effect.Class
	}{
		"once":                             {telling, effect.Declared{}, nil, changes{row, event}, nil},
		"twice":                            {telling, effect.Declared{}, changes{row, event}, changes{event}, []effect.Class{effect.Effect}},
		"twice from an outbox":             {telling, outbox, changes{row, event}, changes{event}, nil},
		"never from an outbox":             {telling, outbox, nil, changes{row}, []effect.Class{effect.Effect}},
		"for a row that was rolled back":   {telling, outbox, changes{telling.event(9, 9)}, changes{row, event}, []effect.Class{effect.Effect}},
		"before a row that may be a note":  {silent, outbox, changes{other}, changes{row, other}, []effect.Class{effect.Ambiguous}},
		"with a duplicate as dead letter":  {telling, effect.Declared{}, nil, changes{row, event, dead}, nil},
		"as dead letter in place of a row": {telling, effect.Declared{}, nil, changes{event, dead}, []effect.Class{effect.Effect}},
	} {
		w := c.window(effect.Tested, 9, slices.Concat(c.atFault, c.after)...)
		w.AtFault = c.atFault
		var got []effect.Class
		differences := c.model(c.declared).Compare(w).Differences
		for _, d := range differences {
			got = append(got, d.Class)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %+v, want the classes %v", name, differences, c.want)
		}
	}
}

func TestAMessageThatEachDuplicateRepeatsIsComparedIfItMayBeRepeated(t *testing.T) {
	c := consumer{}
	model := c.model(effect.Declared{MayRepeat: []string{effect.MessagesTo + "booked"}}, c.event(1, 1))
	row, event := c.row(9, 10), c.event(9, 10)
	if got := model.Compare(c.window(effect.Tested, 9, row, event, event)); len(got.Differences) > 0 || !got.Complete() {
		t.Errorf("a repeated message gives %+v and %+v", got.Differences, got.Uncompared)
	}
	if got := model.Compare(c.window(effect.Tested, 9, row)); len(got.Effects()) != 1 {
		t.Errorf("a lost message gives %+v", got.Differences)
	}
}
