package trigger

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestTheIdentityIsWhatStandsForThePlaceholders(t *testing.T) {
	template := target.Message{Body: target.Body{Text: `{"id":"{{unique}}","n":{{number}},"at":"{{timestamp}}"}`}}
	got := identity(store.Message{Body: []byte(`{"id":"ab-12","n":7,"at":"2025-01-02T03:04:05Z"}`)}, template)
	if want := []string{"ab-12", "7"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func newGateway() *gateway {
	return &gateway{Process: Process{Replica: &target.Replica{}, Stores: &store.Set{}}, outputs: &outputs{}}
}

func TestACopyIsAwaitedWhileTheConsumerWaitsForAProcessor(t *testing.T) {
	const late = 3 * turnsForCopy // the look at which the copy comes
	for name, c := range map[string]struct {
		usage func(look int) usage
		want  store.Fate
	}{
		"it waits": {func(int) usage { return usage{wantsToRun: true} }, store.DeadLettered},
		"it rests": {func(int) usage { return usage{} }, store.Acknowledged},
		"it runs":  {func(n int) usage { return usage{true, time.Duration(n) * turnLength} }, store.Acknowledged},
	} {
		g, looks := newGateway(), 0
		var retries store.Retries
		m := store.Message{Operation: "1", Queue: "in", Body: []byte("key")}
		g.turns.look = func() usage {
			if looks++; looks == late {
				retries.Note(retries.Recognise(store.Message{Queue: "errors", Body: m.Body}, nil))
			}
			return c.usage(looks)
		}
		g.Stores.Faults.Begin()
		got, err := g.passingOn(t.Context(), &retries, m, func(store.Message) (store.Settlement, error) {
			return store.Settlement{Fate: store.Acknowledged}, nil
		})
		if got.Fate != c.want || err != nil {
			t.Errorf("%s: the message is %s, %v; want %s", name, got.Fate, err, c.want)
		}
	}
}

func TestADelayPassesOnlyWhileNoFaultIsInForce(t *testing.T) {
	g := newGateway()
	var retries store.Retries
	attempt := func(ctx context.Context, key, publishesTo string) (store.Fate, error) {
		s, err := g.passingOn(ctx, &retries, store.Message{Operation: key, Queue: "in", Body: []byte(key)},
			func(m store.Message) (store.Settlement, error) {
				p := retries.Recognise(store.Message{Queue: publishesTo, Body: m.Body}, nil)
				p.Delay = time.Hour
				retries.Note(p)
				return store.Settlement{Fate: store.Acknowledged}, nil
			})
		return s.Fate, err
	}
	expect := func(key, publishesTo string, want store.Fate) {
		t.Helper()
		if got, err := attempt(t.Context(), key, publishesTo); got != want || err != nil {
			t.Fatalf("%s to %s is %s, %v; want %s", key, publishesTo, got, err, want)
		}
	}
	expect("first", "booked", store.Acknowledged)
	g.Stores.Faults.Begin()
	expect("second", "errors", store.DeadLettered)
	expect("third", "in", store.Returned)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := attempt(ended, "third", "booked"); !errors.Is(err, context.Canceled) {
		t.Fatalf("the retry did not wait for the end of the fault: %v", err)
	}
	g.Stores.Faults.End()
	expect("third", "booked", store.Acknowledged)
}
