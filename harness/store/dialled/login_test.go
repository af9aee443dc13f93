//go:build live

package dialled_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"

	driver "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

const host = "db.shop.example"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialer gives each connection to a proxy as that of a guest, whatever address is dialled.
func dialer(t *testing.T, p *wire.Proxy, g wire.Guest) dialFunc {
	t.Cleanup(func() { must(t, p.Close()) })
	return func(context.Context, string, string) (net.Conn, error) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			return nil, err
		}
		server, err := l.Accept()
		if err == nil {
			p.Take(server, g)
		}
		return client, err
	}
}

func verified(t *testing.T) *tls.Config {
	authority, err := selfsigned.Authority()
	must(t, err)
	config := &tls.Config{ServerName: host, RootCAs: x509.NewCertPool()}
	config.RootCAs.AddCert(authority)
	return config
}

func TestAnyLogInWorksInPostgreSQL(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	cluster, err := postgres.Start(ctx, postgres.Options{Fast: true})
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Stop()) })
	must(t, cluster.CreateDatabase(ctx, "ours"))
	const bound = "neon:secret@" + host + "/shop?sslmode=require&channel_binding=require"
	names := &pgstore.Names{
		DSN: cluster.DSN("ours"), Database: "ours", Server: store.Exclusive,
		Logins: directory(t, "URL=postgres://"+bound, "").Logins("PostgreSQL"),
	}
	proxy, err := pgwire.Listen(pgwire.Options{Upstream: cluster.Addr(), Follow: true})
	must(t, err)
	dial := dialer(t, proxy.Proxy, wire.Guest{Addr: host + ":5432", URL: cluster.DSN("ours"), Names: names.For(1)})
	// run returns the value of the last statement.
	run := func(url string, statements ...string) (value string) {
		t.Helper()
		config, err := pgx.ParseConfig("postgres://" + url)
		must(t, err)
		config.DialFunc, config.LookupFunc = dial, func(context.Context, string) ([]string, error) { return []string{"127.0.0.1"}, nil }
		if config.TLSConfig != nil {
			config.TLSConfig, config.Fallbacks = verified(t), nil
		}
		conn, err := pgx.ConnectConfig(ctx, config)
		must(t, err)
		defer conn.Close(ctx)
		for _, statement := range statements[:len(statements)-1] {
			_, err := conn.Exec(ctx, statement)
			must(t, err)
		}
		must(t, conn.QueryRow(ctx, statements[len(statements)-1]).Scan(&value))
		return value
	}
	want := func(got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	const where, maintenance, shop = "SELECT current_database()", "root@" + host + "/postgres?sslmode=disable", "me:any@" + host + "/shop"
	run(maintenance, `CREATE DATABASE "shop"`, "CREATE DATABASE shadow", "ALTER DATABASE shop SET work_mem = '7MB'", where)
	want(run(shop, "CREATE TABLE orders ()", "GRANT ALL ON DATABASE shop TO me", "ALTER TABLE orders OWNER TO neon", where), "ours")
	want(run(shop, "SHOW work_mem"), "7MB")
	want(run("me@"+host+"/shadow", where), "shadow")
	want(run("me@"+host+"/reports", where), "reports")

	must(t, cluster.UseSCRAM(ctx)) // until now, the proxy has logged in with MD5
	want(run(bound, where), "ours")

	run(shop, "CREATE ROLE tenant LOGIN", "CREATE POLICY mine ON orders USING (false)", where)
	want(run("tenant@"+host+"/shop", "SELECT current_user"), "tenant")

	run(maintenance, "DROP DATABASE shop", "DROP DATABASE shadow", "CREATE DATABASE shop", where)
	want(run(shop, "SELECT (to_regclass('orders') IS NULL)::text"), "true")

	given := &pgstore.Names{DSN: cluster.DSN("ours"), Database: "ours", Server: store.Given, Main: "shop"}
	dial = dialer(t, proxy.Proxy, wire.Guest{Addr: host + ":5432", URL: cluster.DSN("ours"), Names: given.For(1)})
	want(run("me@"+host+"/reports", where), "ours")
	want(run(maintenance, "DROP DATABASE reports", "SELECT datname::text FROM pg_database WHERE datname = 'reports'"), "reports")
}

func TestAnyLogInWorksInMySQL(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	server, err := mysql.StartFrom(ctx, "", filepath.Join(t.TempDir(), "log"), mysql.Name)
	must(t, err)
	t.Cleanup(func() { must(t, server.Stop()) })
	proxy, err := mysqlwire.Listen(mysqlwire.Options{Upstream: server.Addr()})
	must(t, err)
	names := &mysqlstore.Names{Execute: server.Execute}
	dial := dialer(t, proxy.Proxy, wire.Guest{Addr: host + ":3306", URL: server.URL(server.Addr()), Names: names})
	run := func(database string, secure *tls.Config, statements ...string) error {
		config := driver.NewConfig()
		config.User, config.Passwd, config.DBName, config.TLS, config.DialFunc = "me", "any", database, secure, dial
		connector, err := driver.NewConnector(config)
		must(t, err)
		db := sql.OpenDB(connector)
		defer db.Close()
		for _, statement := range statements {
			if _, err := db.ExecContext(ctx, statement); err != nil {
				return err
			}
		}
		return nil
	}
	must(t, run("shop", verified(t), "CREATE TABLE orders (id int)", "GRANT ALL ON shop.* TO 'me'@'%'", "FLUSH PRIVILEGES"))
	must(t, run("", nil, "CREATE DATABASE shop", "INSERT INTO shop.orders VALUES (1)"))
	must(t, run("", nil, "USE `blog`", "CREATE TABLE posts (id int)"))
	names.Unknown = func(name string) error { return errors.New("name " + name) }
	if err := run("other", nil, "DO 1"); err == nil || !strings.Contains(err.Error(), "name other") {
		t.Errorf("an unknown database gives %v", err)
	}
}

func TestAnyLogInWorksInRedis(t *testing.T) {
	t.Parallel()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "log"))
	must(t, err)
	must(t, server.Start(t.Context()))
	t.Cleanup(func() { must(t, server.Kill()) })
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr()})
	must(t, err)
	dial := dialer(t, proxy.Proxy, wire.Guest{Addr: host + ":6379"})
	client := goredis.NewClient(&goredis.Options{Username: "me", Password: "any", DB: 40, Dialer: func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, err := dial(ctx, "", "")
		return tls.Client(conn, verified(t)), err
	}})
	defer client.Close()
	must(t, client.Do(t.Context(), "AUTH", "another").Err())
	must(t, client.Set(t.Context(), "a", 1, 0).Err())
}
