package fault

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/target"
)

// fakeProvider remembers how it was asked to behave.
type fakeProvider struct {
	now   payment.Behaviour
	calls int64
	down  bool
}

func (p *fakeProvider) Behaviour() payment.Behaviour { return p.now }

func (p *fakeProvider) SetBehaviour(b payment.Behaviour) error {
	p.now = b
	return nil
}

func (p *fakeProvider) Down() error              { p.down = true; return nil }
func (p *fakeProvider) Up(context.Context) error { p.down = false; return nil }
func (p *fakeProvider) Calls() int64             { return p.calls }

func TestTheProviderBehavesBadlyWhileItLasts(t *testing.T) {
	for _, c := range []struct {
		spec Spec
		want payment.Behaviour
	}{
		{Spec{Kind: "provider-slow", Delay: time.Second}, payment.Behaviour{DelayMillis: 1000}},
		{Spec{Kind: "provider-slow-after-acting", Delay: time.Second}, payment.Behaviour{ReplyDelayMillis: 1000}},
		{Spec{Kind: "provider-fail"}, payment.Behaviour{FailRate: 1}},
		{Spec{Kind: "provider-fail-after-acting", Share: 0.5}, payment.Behaviour{FailRate: 0.5, FailAfterActing: true}},
		{Spec{Kind: "provider-garbled"}, payment.Behaviour{
			FailRate: 1, FailAfterActing: true, Reply: payment.Reply{Status: 200, ContentType: "text/html", Body: "<h1>One moment, please</h1>"},
		}},
	} {
		usual := payment.Behaviour{NoDedup: true}
		c.want.NoDedup = true
		p := &fakeProvider{calls: 7, now: usual}
		healed := struck(t, c.spec, System{Provider: p}, func() {
			if p.now != c.want {
				t.Errorf("%s: it behaves like %+v", c.spec.Kind, p.now)
			}
			p.calls += 4
		})
		if p.now != usual || healed.Hits != 4 {
			t.Errorf("%s: after healing it behaves like %+v; %d calls felt it", c.spec.Kind, p.now, healed.Hits)
		}
	}
	p := &fakeProvider{}
	struck(t, Spec{Kind: "provider-down"}, System{Provider: p}, func() {
		if !p.down {
			t.Error("it is up")
		}
	})
	if p.down {
		t.Error("after healing it is down")
	}
}

// seldomCalled gets its first call some time after it has begun to fail.
type seldomCalled struct {
	fakeProvider
	first   time.Time
	workers bool
}

func (p *seldomCalled) HasWorkers() bool { return p.workers }

func (p *seldomCalled) Calls() int64 {
	if p.now.FailRate > 0 && time.Now().After(p.first) {
		p.calls = 1
	}
	return p.calls
}

func TestAFaultOfTheProviderWaitsForTheCallOfAJob(t *testing.T) {
	for within, want := range map[string]int64{"": 0, "1s": 0, "3s": 1, "a worker": 1} {
		synctest.Test(t, func(t *testing.T) {
			w := System{Provider: &seldomCalled{first: time.Now().Add(2 * time.Second), workers: within == "a worker"}}
			if within != "a worker" {
				w.Target = target.Target{EffectsWithin: within}
			}
			timeline, err := NewTimeline([]Spec{{Kind: "provider-fail", For: 100 * time.Millisecond}}, w)
			if err != nil {
				t.Fatal(err)
			}
			var hits int64
			if err := timeline.Run(t.Context(), time.Now(), told(func(f history.Fault) { hits = f.Hits })); err != nil || hits != want {
				t.Errorf("effects_within %q: %d hits, %v", within, hits, err)
			}
		})
	}
}
