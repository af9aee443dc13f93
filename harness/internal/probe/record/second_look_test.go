package record

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/replay"
)

func TestASecondLookHoldsItsRequestUntilEarlierWorkHasEnded(t *testing.T) {
	job, own := []effect.Change{{Table: "mails"}}, []effect.Change{{Table: "orders"}}
	for _, c := range []struct {
		reads  [][]effect.Change
		unrest []effect.Change
	}{
		{[][]effect.Change{job, nil, own}, nil},
		{[][]effect.Change{job, job, job, own}, job},
	} {
		k := &Kept{Route: "POST /orders", Request: Request{Body: []byte(`{"name": "Ann"}`)}, Status: 201, ordinal: 2}
		after := func(time.Duration) (changes []effect.Change) {
			changes, c.reads = c.reads[0], c.reads[1:]
			return changes
		}
		l := newLooker(Names{}, []*Kept{k}, func(context.Context) (func(time.Duration) []effect.Change, func(), error) {
			return after, func() {}, nil
		})
		for _, path := range []string{"/orders", "/users", "/orders", "/orders"} {
			l.begin(t.Context(), Request{Method: "POST", Path: path, Body: []byte(`{"name": "Bob"}`)})(answer{status: 201})
		}
		if want := []replay.Look{{Changes: own, Unrest: c.unrest}}; !reflect.DeepEqual(l.looks[k], want) {
			t.Errorf("got %+v, want %+v", l.looks[k], want)
		}
	}
}
