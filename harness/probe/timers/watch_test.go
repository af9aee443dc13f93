package timers

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/timer"
)

func routeThat(changes ...effect.Change) *Route {
	work := calibration.Work{Facts: effect.Facts{Controls: []effect.Window{{Kind: effect.Fresh, Changes: changes}}}}
	return NewRoute(nil, pool.Traffic{Known: calibration.Calibration{Work: &work}})
}

func TestTimePassesUntilEachRouteWasWatched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, apart, used := routeThat(), routeThat(), routeThat()
		w, places := NewWatch(4)
		var hosts []*Route
		w.wave = func(_ context.Context, routes []*Route) {
			hosts = append(hosts, routes[0])
			routes[0].result.Facts, used.result.Used = &timer.Facts{}, "orders"
		}
		go w.Run(t.Context())
		for i, r := range []*Route{first, apart, used} {
			places[i].Offer(r)
			synctest.Wait()
		}
		places[3].Leave()
		if apart.Await(t.Context()).Facts == nil || !slices.Equal(hosts, []*Route{first, used, apart}) {
			t.Errorf("%+v after %d waves", apart.result, len(hosts))
		}
	})
}

var (
	ordered   = effect.Change{Store: effect.Postgres, Table: "shop.orders", Row: "1", New: []byte(`{"state": "open"}`)}
	cancelled = effect.Change{Store: effect.Postgres, Table: "shop.orders", Row: "1", Old: ordered.New, New: []byte(`{"state": "void"}`)}
)

func TestARouteWhoseRowAnotherHasChangedIsNotWatched(t *testing.T) {
	order, cancel := routeThat(ordered), routeThat(cancelled)
	if !cancel.wouldOverwrite([]effect.Change{ordered}) || order.wouldOverwrite([]effect.Change{cancelled}) {
		t.Error("only the cancellation overwrites a row")
	}
	p := pair{host: order}
	p.admit(order, sent{window: effect.Window{Changes: []effect.Change{ordered}}, executed: true})
	p.admit(cancel, sent{window: effect.Window{Changes: []effect.Change{cancelled}}, executed: true})
	p.giveResults()
	if order.result.Facts != nil || cancel.result.Facts == nil {
		t.Errorf("got %+v and %+v", order.result, cancel.result)
	}
}

func TestATimerUsesTheTablesThatItsStepsName(t *testing.T) {
	for text, want := range map[string]string{`SELECT 1 FROM "orders" o`: "shop.orders", "DELETE FROM old_orders": ""} {
		if got := routeThat(ordered).tableIn([]string{text}); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
