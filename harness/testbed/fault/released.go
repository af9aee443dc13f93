package fault

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
)

// routed returns the paths whose steps can be read, each with a Route. A program that has opened its own proxies sets
// none.
func (w System) routed() (paths []Path) {
	route := w.router()
	for _, p := range w.Paths {
		if p = route(p); p.Route != nil {
			paths = append(paths, p)
		}
	}
	return paths
}

// commands is a path on Redis as its driver opens it, also if the system lacks the server.
func (p Path) commands() store.Path {
	if p.Route != nil {
		return p.Route
	}
	return redisstore.At("").PathOf(p.Redis)
}

// path gives the proxy of calls a Route.
func (c CallPath) path() Path {
	route := &store.Route{Path: callstore.Path{Proxy: c.Proxy}, To: &store.Named{Driver: callstore.Driver}, Process: c.Replica}
	return Path{Target: PaymentProvider, Replica: c.Replica, Route: route}
}

// router returns what gives a path the Route of its proxy.
func (w System) router() func(Path) Path {
	postgres, mysql := pgstore.At(pgstore.Options{DSN: w.Database}), mysqlstore.At("")
	redis := sync.OnceValue(func() *redisstore.Store { return redisstore.At(w.Redis.Addr()) })
	return func(p Path) Path {
		r := &store.Route{Process: p.Replica}
		switch {
		case p.Route != nil:
			return p
		case p.Redis != nil && w.Redis != nil:
			r.Path, r.To = redis().PathOf(p.Redis), &store.Named{Driver: redisstore.Driver, Store: redis()}
		case p.MySQL != nil:
			r.Path, r.To = mysql.PathOf(p.MySQL), &store.Named{Driver: mysqlstore.Driver}
		case p.Proxy != nil:
			if r.Path, r.To = postgres.PathOf(p.Proxy), (&store.Named{Driver: pgstore.Driver}); w.Database != "" {
				r.To.Store = postgres
			}
		default:
			return p
		}
		if slices.ContainsFunc(w.Companions, func(c Worker) bool { return c.Path == p }) {
			r.Process = -1
		}
		p.Route = r
		return p
	}
}
