// Command wire starts a throwaway database and a Redis server with two proxies in front of each, runs a command that gets all addresses, and removes them.
// The scripts proxy.sh, pgx-through-proxy.sh, redis-proxy.sh and redis-through-proxy.sh compare through it.
//
// Usage: wire COMMAND [ARGUMENT...]
//
// The command gets the variables DIRECT_DSN, PROXIED_DSN (a proxy that passes bytes unread), FOLLOWED_DSN (a proxy that follows the protocol, with a
// controller that lets each step pass), and PGBIN, the directory of the PostgreSQL binaries. DIRECT_REDIS, PROXIED_REDIS and FOLLOWED_REDIS are ports.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: wire COMMAND [ARGUMENT...]")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, name string, args []string) (err error) {
	postgres, err := testbed.OpenPostgres(ctx, testbed.PostgresOptions{Settings: map[string]string{"fsync": "off", "full_page_writes": "off"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, postgres.Close()) }()
	database, err := postgres.NewDatabase(ctx)
	if err != nil {
		return err
	}
	env := append(os.Environ(), "PGBIN="+database.Cluster.BinDir(), "DIRECT_DSN="+database.DSN)
	var proxies []*pgwire.Proxy
	for _, way := range []struct {
		variable string
		follow   bool
	}{{"PROXIED_DSN", false}, {"FOLLOWED_DSN", true}} {
		// There is no server under test: the command is the client of the database.
		bed, err := testbed.Prepare(ctx, testbed.Options{Database: &database, Accounts: &target.Accounts{}, Follow: way.follow})
		if err != nil {
			return err
		}
		proxy, dsn, err := bed.OpenPath(ctx, 1)
		if err != nil {
			return err
		}
		defer proxy.Close()
		if way.follow {
			if err := proxy.SetController(noOpController{}); err != nil {
				return err
			}
		}
		proxies, env = append(proxies, proxy), append(env, way.variable+"="+dsn)
	}
	server, err := redis.New(ctx, os.DevNull)
	if err != nil {
		return err
	}
	if err := server.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Kill()) }()
	env = append(env, "DIRECT_REDIS="+port(server.Addr()))
	for _, way := range []struct {
		variable string
		follow   bool
	}{{"PROXIED_REDIS", false}, {"FOLLOWED_REDIS", true}} {
		proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: way.follow})
		if err != nil {
			return err
		}
		defer proxy.Close()
		if way.follow {
			if err := proxy.SetController(noOpRedisController{}); err != nil {
				return err
			}
		}
		env = append(env, way.variable+"="+port(proxy.Addr()))
	}
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = os.Stdin, os.Stdout, os.Stderr, env
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("run %s: %w", name, err)
	}
	fmt.Printf("proxied:  %+v\nfollowed: %+v\n", proxies[0].Stats(), proxies[1].Stats())
	return nil
}

func port(addr string) string { return addr[strings.LastIndex(addr, ":")+1:] }

// noOpRedisController only watches, as the recorder of bench claim does.
type noOpRedisController struct{}

func (noOpRedisController) Passive() {}

func (noOpRedisController) Decide(context.Context, *rediswire.Command) wire.Action {
	return wire.Action{}
}
func (noOpRedisController) Ended(*rediswire.Command, rediswire.Outcome) {}

// noOpController is a controller that changes nothing.
type noOpController struct{}

func (noOpController) Decide(context.Context, *pgwire.Step) wire.Action { return wire.Action{} }
func (noOpController) Ended(*pgwire.Step, pgwire.Outcome)               {}
