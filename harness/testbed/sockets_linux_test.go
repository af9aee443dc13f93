//go:build live

package testbed_test

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/wire"
)

func TestEveryServerListensOnLoopbackOnly(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cluster, err := postgres.Start(ctx, postgres.Options{Fast: true})
	must(err)
	defer cluster.Stop()
	bouncer, err := cluster.StartBouncer(ctx, postgres.BouncerOptions{Database: "postgres", Clients: 5, Sessions: 1})
	must(err)
	defer bouncer.Kill()
	database, err := mysql.StartFrom(ctx, "", filepath.Join(dir, "mysql.log"), mysql.Name)
	must(err)
	defer database.Stop()
	cache, err := redis.New(ctx, filepath.Join(dir, "redis.log"))
	must(err)
	must(cache.Start(ctx))
	defer cache.Kill()
	provider, err := payment.Start(ctx, payment.Options{Dir: dir}) // the proxies for calls use the same server
	must(err)
	defer provider.Close()
	proxy, err := wire.Follow[any](wire.FollowOptions{Upstream: cache.Addr()}, nil) // as all proxies of stores
	must(err)
	defer proxy.Close()

	listening := ownListeners(t)
	for addr, ip := range listening {
		if !ip.IsLoopback() {
			t.Errorf("a server listens on %s", addr)
		}
	}
	for _, addr := range []string{cluster.Addr(), bouncer.Addr(), database.Addr(), cache.Addr(), provider.Addr, proxy.Addr()} {
		if listening[addr] == nil {
			t.Errorf("the server at %s is not among the sockets that were checked: %v", addr, listening)
		}
	}
}

// ownListeners are the addresses on which this process and its descendants listen.
func ownListeners(t *testing.T) map[string]net.IP {
	all, err := procfs.AllProcs()
	if err != nil {
		t.Fatal(err)
	}
	children := map[int][]int{}
	for _, p := range all {
		if stat, err := p.Stat(); err == nil {
			children[stat.PPID] = append(children[stat.PPID], p.PID)
		}
	}
	held := map[string]bool{}
	for ours := []int{os.Getpid()}; len(ours) > 0; ours = append(ours[1:], children[ours[0]]...) {
		if p, err := procfs.NewProc(ours[0]); err == nil {
			targets, _ := p.FileDescriptorTargets() // a process that has ended has none
			for _, target := range targets {
				held[target] = true
			}
		}
	}
	listening := map[string]net.IP{}
	sockets, _ := process.Sockets(os.Getpid())
	for _, s := range sockets {
		if s.St == process.TCPListening && held["socket:["+strconv.FormatUint(s.Inode, 10)+"]"] {
			listening[net.JoinHostPort(s.LocalAddr.String(), strconv.FormatUint(s.LocalPort, 10))] = s.LocalAddr
		}
	}
	return listening
}
