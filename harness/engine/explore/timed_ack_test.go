package explore

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

type timedBroker struct{ store.Store }

func (timedBroker) AckPeriod() time.Duration               { return 6 * time.Second }
func (timedBroker) Follow(int, *store.Activity, *sync.Map) {}

func TestAnAcknowledgementThatCameBeforeTheFirstWriteIsEarlyToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := runOfOne()
		r.changed, r.stage.stores = make(chan struct{}, 1), new(store.Set)
		start := func(context.Context, store.Spec) (store.Store, error) { return timedBroker{}, nil }
		if _, err := r.stage.stores.Attach(t.Context(), store.Driver{Start: start}, store.Spec{}); err != nil {
			t.Fatal(err)
		}
		r.scenario.Saved = func(context.Context, Case) bool { return false }
		ack := &heldStep{raw: &step.Step{Role: step.Acknowledges}, release: make(chan wire.Action, 1)}
		r.actors[0].held = []*heldStep{ack}
		go r.outwaitTimer(schedule.Step{Writes: true})
		synctest.Wait()
		if len(ack.release) == 0 || !r.writes(0) {
			t.Error("the acknowledgement stays held, or nobody looks for its work")
		}
		time.Sleep(time.Minute)
	})
}
