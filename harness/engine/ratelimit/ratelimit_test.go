package ratelimit

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// fakeServer lets each of its processes take 100 requests.
type fakeServer struct {
	resets    Resets
	asksStore bool // for each request, also for a request that it refuses

	served   throttle.Counts
	process  int
	sent     int64
	finished int // calls of FinishWork
}

func (*fakeServer) Count() int                   { return 1 }
func (*fakeServer) Running(int) bool             { return true }
func (*fakeServer) HasUnseenStore() bool         { return false }
func (s *fakeServer) Process(int) any            { return s.process }
func (s *fakeServer) Served() *throttle.Counts   { return &s.served }
func (s *fakeServer) SentToStores(int) int64     { return s.sent }
func (s *fakeServer) Resets() Resets             { return s.resets }
func (s *fakeServer) FinishWork(context.Context) { s.finished++ }

func (s *fakeServer) Restart(context.Context, ...int) error {
	s.process++
	return nil
}

func (s *fakeServer) answer() (limited bool, retryAfter string) {
	if s.asksStore {
		s.sent++
	}
	return s.served.Of(s.process) >= 100, "1"
}

// send runs some operations of one request each, up to the first error.
func (s *fakeServer) send(ctx context.Context, l *Limiter, operations int) (err error) {
	for n := 0; n < operations && err == nil; n++ {
		_, err = l.Renew(ctx)
		if err == nil {
			err = throttle.At(ctx, l.Gauge(1), s.answer)
		}
	}
	return err
}

func TestALimitIsInTheProcessIfNoStoreExplainsIt(t *testing.T) {
	rewinds := renewal.Way{Rewinds: true}
	for name, c := range map[string]struct {
		server    *fakeServer
		inProcess bool
	}{
		"no store is asked":          {&fakeServer{}, true},
		"a store is asked":           {&fakeServer{asksStore: true}, false},
		"that store has gone back":   {&fakeServer{asksStore: true, resets: Resets{Chosen: rewinds, InUse: rewinds}}, true},
		"a restart ends the session": {&fakeServer{resets: Resets{HasSetup: true}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, began := New(c.server), time.Now()
			l.Watch = new(Watch)
			err := c.server.send(t.Context(), l, 101)
			limit, _ := l.Watch.Met()
			if err == nil || l.Limited() == nil || limit.Served != 100 || limit.InProcess != c.inProcess || time.Since(began) != shortPatience {
				t.Errorf("%s: %+v after %v, error %v", name, limit, time.Since(began), err)
			}
		})
	}
}

func TestAKnownLimitCostsRestartsAndNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &fakeServer{}
		l, began := New(server), time.Now()
		l.Watch, l.Allowance = new(Watch), 100
		err := server.send(t.Context(), l, 300)
		if err != nil || server.process != 3 || server.finished != 3 || time.Since(began) != 0 {
			t.Errorf("%d restarts and %d ends of work in %v, error %v", server.process, server.finished, time.Since(began), err)
		}
	})
}

func TestAPassedLimitBecomesTheAllowance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &fakeServer{}
		l := New(server)
		l.Watch = new(Watch)
		refused := server.send(t.Context(), l, 101)
		l.PassLimit()
		err := server.send(t.Context(), l, 1)
		if refused == nil || err != nil || l.Allowance != 100 {
			t.Errorf("first %v, then %v, with an allowance of %d", refused, err, l.Allowance)
		}
	})
}

func TestWithoutAWatchARequestCanOnlyWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, began := New(&fakeServer{}), time.Now()
		err := throttle.At(t.Context(), l.Gauge(1), func() (bool, string) { return true, "1" })
		if err == nil || l.Limited() != nil || time.Since(began) != throttle.Patience {
			t.Errorf("waited %v: %v; stopped: %v", time.Since(began), err, l.Limited())
		}
	})
}
