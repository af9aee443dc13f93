package testbed

import (
	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	otherstore "github.com/idemstorm/idemstorm/harness/store/other"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// This file shows the attached stores in the fields of Testbed that programs know.

// RedisPath is the way of one replica to Redis.
type RedisPath struct {
	Replica int // from 1
	Proxy   *rediswire.Proxy
}

// MySQLPath is the way of one replica to MySQL.
type MySQLPath struct {
	Replica int // from 1
	Proxy   *mysqlwire.Proxy
}

// StorePath is the way of one replica to a store of Target.Stores.
type StorePath struct {
	Replica int    // from 1; those of companions count from -1 downwards
	Store   string // its variable
	Addr    string // where the store listens
	Proxy   *turnwire.Proxy
}

// publish fills these fields. Nobody may read them meanwhile, so they lack what starts after Open.
func (b *Testbed) publish() {
	b.Database = b.database()
	b.Redis = b.redisServer()
	for _, s := range store.Having[*mysqlstore.Store](&b.attached) {
		b.MySQL = s.Server
	}
	b.Paths, b.RedisPaths, b.MySQLPaths, b.StorePaths = nil, nil, nil, nil
	for _, r := range b.attached.Routes() {
		switch p := r.Path.(type) {
		case *pgstore.Path:
			if r.Process > 0 {
				b.Paths = append(b.Paths, faultPath(r))
			}
		case *mysqlstore.Path:
			if r.Process > 0 {
				b.MySQLPaths = append(b.MySQLPaths, MySQLPath{Replica: r.Process, Proxy: p.Proxy})
			}
		case *redisstore.Path:
			b.RedisPaths = append(b.RedisPaths, RedisPath{Replica: r.Process, Proxy: p.Proxy})
		case *otherstore.Path:
			b.StorePaths = append(b.StorePaths, StorePath{Replica: r.Process, Store: r.To.Name, Addr: p.Upstream, Proxy: p.Proxy})
		}
	}
}

// redisServer is that of the field redis; nil if the testbed has started none.
func (b *Testbed) redisServer() (server *redis.Server) {
	if s := store.As[*redisstore.Store](b.attached.Find(redisstore.Driver.Name)); s != nil {
		return s.Server
	}
	for _, s := range store.Having[*redisstore.Store](&b.attached) {
		server = s.Server
	}
	return server
}

// faultPath also names the proxy by its protocol.
func faultPath(r *store.Route) fault.Path {
	out := fault.Path{Target: partOf(r.To), Replica: r.Process, Route: r}
	switch p := r.Path.(type) {
	case *pgstore.Path:
		out.Proxy = p.Proxy
	case *mysqlstore.Path:
		out.MySQL = p.Proxy
	case *redisstore.Path:
		out.Redis = p.Proxy
	default:
		out.Other = r.Link()
	}
	return out
}
