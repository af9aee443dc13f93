//go:build live

package orderserver_test

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/target/orderserver"
)

// run starts a server on its own port. stop stops it and returns the error of Serve.
func (r *fixture) run(change func(*orderserver.Config)) (stop func() error) {
	_, stop = r.runAt(change)
	return stop
}

func (r *fixture) runAt(change func(*orderserver.Config)) (url string, stop func() error) {
	cfg := orderserver.Config{DatabaseURL: r.dsn, RequestDeadline: hangTime, ConnectTimeout: hangTime}
	change(&cfg)
	server := must(orderserver.New(r.t.Context(), cfg))
	ln := must(net.Listen("tcp", "127.0.0.1:0"))
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx, ln) }()
	return "http://" + ln.Addr().String(), func() error {
		cancel()
		defer server.Close()
		return <-served
	}
}

func TestShutdownWaitsForRequestsInFlight(t *testing.T) {
	r, h := newFixture(t), newHold()
	url, stop := r.runAt(h.install)
	c := call{keys: newKey()}
	worker := r.begin(h, url, c)
	stopped := make(chan error, 1)
	go func() { stopped <- stop() }()
	r.waitFor("the end of listening", func() bool {
		conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
		if err == nil {
			conn.Close()
		}
		return err != nil
	})
	h.release()
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	r.want(<-worker, 201, "")
	r.wantRows(c.keys[0], 1, 0, 1)
}

// traffic sends orders one after the other until one is not answered. It returns the keys of the answered orders, and the key of the last one.
func (r *fixture) traffic(url string, placed *atomic.Int64) (answered []string, unanswered string) {
	for {
		key := newKey()
		if p, err := r.try(r.t.Context(), url, call{keys: key}); err != nil {
			return answered, key[0]
		} else if p.status != 201 {
			r.t.Errorf("%v", p)
		}
		answered = append(answered, key[0])
		placed.Add(1)
	}
}

// The server may close an idle connection just when a request is sent on it. That request never begins. All others are answered.
func TestShutdownDuringTrafficCutsNoRequestAndLeavesNoClaim(t *testing.T) {
	const workers = 6
	r := newFixture(t)
	url, stop := r.runAt(func(c *orderserver.Config) {
		c.RequestDeadline, c.ConnectTimeout, c.HandlerDelay = hangTime, hangTime, 3*time.Millisecond
	})
	var placed atomic.Int64
	var group sync.WaitGroup
	answered, unanswered := make([][]string, workers), make([]string, workers)
	for i := range workers {
		group.Go(func() { answered[i], unanswered[i] = r.traffic(url, &placed) })
	}
	r.waitFor("traffic", func() bool { return placed.Load() > 5*workers })
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	group.Wait()
	for i := range workers {
		r.wantRows(unanswered[i], 0, 0, 0)
		for _, key := range answered[i] {
			r.wantRows(key, 1, 0, 1)
		}
	}
	if n := r.count(`SELECT count(*) FROM idempotency_keys WHERE status <> 'completed'`); n != 0 {
		t.Errorf("%d claims are left behind", n)
	}
}

func TestSeedAddsUsersToADatabaseInUse(t *testing.T) {
	r := newFixture(t)
	conn := must(pgx.Connect(t.Context(), r.dsn))
	defer conn.Close(context.Background())
	first := r.seed.Users
	if u := first[1]; u.ID != 2 || u.Positions[0] != seededPositions+1 || len(u.Positions) != seededPositions {
		t.Fatalf("second user: %+v", u)
	}
	again := must(orderserver.Seed(t.Context(), conn, orderserver.SeedSpec{Users: 2, Positions: 1, Cash: "1.00"}))
	if len(again.Users) != 2 || again.Users[0].ID != first[len(first)-1].ID+1 || len(again.Users[0].Positions) != 1 || again.Users[0].Token == first[0].Token {
		t.Fatalf("second seed: %+v", again)
	}
}
