package testbed

import (
	"cmp"
	"context"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file leads from the fields that some stores have in target files to their drivers.

// fields gives a process its path to such a store, by the name of the store.
var fields = map[string]func(*target.Addresses, *store.Route){
	pgstore.Driver.Name:    func(a *target.Addresses, r *store.Route) { a.Database = r.URL() },
	keyStore:               func(a *target.Addresses, r *store.Route) { a.Store = r.URL() },
	mysqlstore.Driver.Name: func(a *target.Addresses, r *store.Route) { a.MySQL = r.URL() },
	redisstore.Driver.Name: func(a *target.Addresses, r *store.Route) { a.Redis = r.Link().Addr() },
}

// variableOf is the variable in which the target file hands out the store of a kind with store.Driver.EachAddress.
func (b *Testbed) variableOf(kind string) string {
	if kind == redisstore.Driver.Name {
		return cmp.Or(b.served().Redis.Env, b.served().Redis.AddressEnv)
	}
	return ""
}

// StoreOf is for the harness itself. It returns the one store of a kind that has no variable under stores, and starts
// it at the first call.
func (b *Testbed) StoreOf(ctx context.Context, d store.Driver) (*store.Named, error) {
	if d.Name == pgstore.Driver.Name {
		d.Start = b.createDatabase
	}
	return b.Attach(ctx, d.Name, d)
}

// startMySQL starts the store of the field mysql.
func (b *Testbed) startMySQL(ctx context.Context) error {
	if !b.served().UsesMySQL() {
		return nil
	}
	started, err := b.StoreOf(ctx, mysqlstore.Driver)
	if err != nil {
		return err
	}
	server := store.As[*mysqlstore.Store](started).Server
	b.addresses.MySQL = server.URL(server.Addr())
	return nil
}

// startRedis starts the store of the field redis, which a scenario may want too.
func (b *Testbed) startRedis(ctx context.Context) error {
	if !b.served().Settings().Redis && !b.served().UsesRedis() {
		return nil
	}
	if _, err := b.StoreOf(ctx, redisstore.Driver); err != nil {
		return err
	}
	b.addresses.Redis = b.redisServer().Addr()
	return nil
}

// joinDatabase attaches the store of the field database.url.
func (b *Testbed) joinDatabase(ctx context.Context) error {
	if dsn, isMySQL := strings.CutPrefix(b.served().Database.URL, evidence.MySQL); isMySQL {
		_, err := b.StoreOf(ctx, mysqlstore.Driver.Running(mysqlstore.At(dsn)))
		return err
	}
	return b.joinPostgres(ctx)
}

// SQLStore is for the harness itself. It is the store in which the SQL of the target file runs; nil for none.
func (b *Testbed) SQLStore() *store.Named {
	if b.attached.Find(mysqlstore.Driver.Name) != nil && b.served().UsesMySQL() && !target.SQLRunsInMySQL(b.served()) {
		return b.attached.Find(pgstore.Driver.Name)
	}
	return cmp.Or(b.attached.Find(mysqlstore.Driver.Name), b.attached.Find(pgstore.Driver.Name))
}

// Inspector is for the harness itself. It is SQLStore if that has this capability, and no running service owns it.
func (b *Testbed) Inspector() store.Inspector {
	if b.served().Running() || b.EvidenceDSN() == "" { // that would lead to the user's own server
		return nil
	}
	return store.As[store.Inspector](b.SQLStore())
}

// needSQLStore is SQLStore. If none has started, it starts that of start.database_env.
func (b *Testbed) needSQLStore(ctx context.Context) (*store.Named, error) {
	if to := b.SQLStore(); to != nil || b.served().Running() {
		return to, nil
	}
	return b.StoreOf(ctx, pgstore.Driver)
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
