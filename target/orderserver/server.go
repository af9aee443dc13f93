package orderserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// shutdownGrace is added to the longest time of a request when the server stops.
const shutdownGrace = time.Second

// Server is one replica. Create it with New, and close it with Close.
type Server struct {
	cfg             Config
	business, store *pgxpool.Pool
	redis           *redis.Client // nil if no strategy needs it
	flags           *flags
	clock           *offsetClock
	provider        *providerClient
	metrics         http.Handler
	parts           idempotency.Parts
	handler         http.Handler
}

// maxIdleRedis is how many unused connections to Redis are kept. Only the PostgreSQL pools have a fixed size.
const maxIdleRedis = 8

// New returns a replica that is ready to serve. The database may be down, unless cfg.Prepare needs it.
func New(ctx context.Context, cfg Config) (_ *Server, err error) {
	if cfg, err = cfg.withDefaults(); err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, flags: &flags{}, clock: &offsetClock{}}
	s.flags.middleware.Store(!cfg.MiddlewareOff)
	s.flags.ordersDisabled.Store(cfg.OrdersDisabled)
	s.clock.offset.Store(int64(cfg.ClockOffset))
	s.provider = &providerClient{base: cfg.ProviderURL, http: &http.Client{Transport: &http.Transport{}}, log: cfg.Log}
	defer func() {
		if err != nil {
			s.Close()
		}
	}()

	// There are two pools even for one database, so that claims never wait for the connections of slow actions.
	if cfg.RedisAddr != "" {
		s.redis = redis.NewClient(&redis.Options{
			Addr: cfg.RedisAddr, ContextTimeoutEnabled: true, DisableIdentity: true, MaxIdleConns: maxIdleRedis,
		})
	}
	if s.business, err = openPool("orders", cfg.DatabaseURL, cfg.PoolSize, cfg); err != nil {
		return nil, err
	}
	if s.store, err = openPool("store", cfg.StoreURL, cfg.StorePoolSize, cfg); err != nil {
		return nil, err
	}
	if err := s.prepare(ctx); err != nil {
		return nil, err
	}

	s.parts = idempotency.Reference(s.business, s.store, cfg.StaleAfter)
	s.parts.Gate, s.parts.Clock = orderGate{s.flags}, s.clock
	if cfg.Strategy.New != nil {
		s.parts.Claimer = cfg.Strategy.New(idempotency.Stores{Pool: s.store, Redis: s.redis, StaleAfter: cfg.StaleAfter})
	}
	if cfg.Parts != nil {
		s.parts = cfg.Parts(s.parts)
	}
	reg := s.newRegistry()
	s.metrics = promhttp.HandlerFor(reg, promhttp.HandlerOpts{})
	mw, err := idempotency.New(s.parts, idempotency.Options{
		Identify:        s.identify,
		Enabled:         s.flags.middleware.Load,
		RequestDeadline: cfg.RequestDeadline,
		ActionAllowance: cfg.HandlerDelay,
		ServerTiming:    cfg.ServerTiming,
		Metrics:         idempotency.NewMetrics(reg),
		Log:             cfg.Log,
	})
	if err != nil {
		return nil, err
	}
	s.handler = s.newHandler(mw)
	return s, nil
}

const (
	prepareTime  = 15 * time.Second // bounds the wait for a database that cannot be reached yet
	prepareEvery = 50 * time.Millisecond
)

// prepare changes the schema for a broken variant. It waits for a database that cannot be reached yet.
func (s *Server) prepare(ctx context.Context) error {
	if s.cfg.Prepare == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, prepareTime)
	defer cancel()
	tick := time.NewTicker(prepareEvery)
	defer tick.Stop()
	for {
		err := s.cfg.Prepare(ctx, s.business)
		var unreached *pgconn.ConnectError
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil, !errors.As(err, &unreached) && !errors.Is(err, context.DeadlineExceeded): // a busy machine connects late
			return fmt.Errorf("prepare variant: %w", err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// Handler returns the handler of all routes.
func (s *Server) Handler() http.Handler { return s.handler }

// Serve answers requests on ln until ctx ends. It then waits for the requests in flight, for the longest time that a request may take.
func (s *Server) Serve(ctx context.Context, ln net.Listener) error {
	srv := &http.Server{Handler: s.Handler(), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute}
	background, stop := context.WithCancel(ctx)
	var jobs sync.WaitGroup
	jobs.Go(func() { s.sweep(background) })
	defer jobs.Wait()
	defer stop()
	served := make(chan error, 1)
	go func() { served <- srv.Serve(ln) }()
	select {
	case err := <-served:
		return fmt.Errorf("serve on %s: %w", ln.Addr(), err)
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.RequestDeadline+s.cfg.HandlerDelay+shutdownGrace)
	defer cancel()
	err := srv.Shutdown(grace)
	if served := <-served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	if err != nil {
		return fmt.Errorf("shut down: %w", errors.Join(err, srv.Close()))
	}
	return nil
}

// Close closes all connections.
func (s *Server) Close() {
	for _, pool := range []*pgxpool.Pool{s.business, s.store} {
		if pool != nil {
			pool.Close()
		}
	}
	if s.redis != nil {
		_ = s.redis.Close() // every request has ended
	}
	s.provider.http.CloseIdleConnections()
}
