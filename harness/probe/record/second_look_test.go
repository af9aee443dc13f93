package record

import (
	"context"
	"reflect"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
)

// busyStores show the same changes around each request.
type busyStores struct{ before, after []effect.Change }

func (busyStores) Begin(context.Context) error                   { return nil }
func (s busyStores) Rest(context.Context) (_, _ []effect.Change) { return s.before, nil }
func (s busyStores) End(context.Context) []effect.Change         { return s.after }

func TestASecondLookTakesNoLateWorkOfItsRouteForThatOfOthers(t *testing.T) {
	job, own := []effect.Change{{Table: "mails"}}, []effect.Change{{Table: "orders"}}
	for earlier, others := range map[int][]effect.Change{400: job, 201: nil} {
		k := &Kept{Route: "POST /orders", Request: Request{Body: []byte(`{"name": "Ann"}`)}, Status: 201, ordinal: 2}
		l := newLooker(Names{}, []*Kept{k}, busyStores{job, own})
		send := func(path string, status int) {
			l.begin(t.Context(), Request{Method: "POST", Path: path, Body: []byte(`{"name": "Bob"}`)})(answer{status: status})
		}
		send("/orders", earlier)
		for _, path := range []string{"/users", "/orders", "/orders"} {
			send(path, 201)
		}
		if want := []replay.Look{{Changes: own, Others: others}}; !reflect.DeepEqual(l.looks[k], want) {
			t.Errorf("after %d: got %+v, want %+v", earlier, l.looks[k], want)
		}
	}
}
