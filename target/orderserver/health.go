package orderserver

import (
	"context"
	"net/http"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// ready answers 200 only if both pools reach their database.
func (s *Server) ready(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), s.cfg.RequestDeadline)
	defer cancel()
	status, state := http.StatusOK, map[string]string{}
	for name, pool := range map[string]*pgxpool.Pool{"orders": s.business, "store": s.store} {
		state[name] = "ok"
		if _, err := pool.Exec(ctx, "SELECT 1"); err != nil {
			state[name], status = "unreachable", http.StatusServiceUnavailable
		}
	}
	writeJSON(w, status, state)
}

// newRegistry returns the metrics of the process and of the pools.
func (s *Server) newRegistry() *prometheus.Registry {
	reg := prometheus.NewRegistry()
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	addPoolMetrics(reg, "orders", s.business)
	addPoolMetrics(reg, "store", s.store)
	if s.redis != nil {
		conns := prometheus.GaugeOpts{Name: "redis_pool_connections", Help: "Connections to Redis open or being opened."}
		limit := prometheus.GaugeOpts{Name: "redis_pool_limit", Help: "Connections to Redis at most."}
		reg.MustRegister(
			prometheus.NewGaugeFunc(conns, func() float64 { return float64(s.redis.PoolStats().TotalConns) }),
			prometheus.NewGaugeFunc(limit, func() float64 { return float64(s.redis.Options().PoolSize) }))
	}
	return reg
}

// addPoolMetrics registers gauges that read the pool's statistics when they are collected.
func addPoolMetrics(reg *prometheus.Registry, name string, pool *pgxpool.Pool) {
	for _, g := range []struct {
		name, help string
		value      func(*pgxpool.Stat) float64
	}{
		{"db_pool_connections", "Connections open or being opened.", func(s *pgxpool.Stat) float64 { return float64(s.TotalConns()) }},
		{"db_pool_limit", "Connections at most.", func(s *pgxpool.Stat) float64 { return float64(s.MaxConns()) }},
		{"db_pool_acquired", "Connections in use.", func(s *pgxpool.Stat) float64 { return float64(s.AcquiredConns()) }},
		{"db_pool_waits", "Acquisitions that had to wait.", func(s *pgxpool.Stat) float64 { return float64(s.EmptyAcquireCount()) }},
		{"db_pool_wait_seconds", "Time that acquisitions waited.", func(s *pgxpool.Stat) float64 { return s.EmptyAcquireWaitTime().Seconds() }},
	} {
		opts := prometheus.GaugeOpts{Name: g.name, Help: g.help, ConstLabels: prometheus.Labels{"pool": name}}
		reg.MustRegister(prometheus.NewGaugeFunc(opts, func() float64 { return g.value(pool.Stat()) }))
	}
}
