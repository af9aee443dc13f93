// Package redisstore is the driver of Redis.
package redisstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// Driver starts an empty server.
var Driver = store.Driver{
	Name: "redis", Title: "Redis", Field: "redis: {env: REDIS_URL}", Part: "redis",
	Signs:  peer.SignsOf(peer.Redis),
	Speaks: func(first func(int) []byte) bool { return opening.Match(first(store.ShortestOpening)) },
	Server: packaged,
	Start:  start, Keys: true, OneConnection: true, EachAddress: true, Data: exporter,
	Changes: effect.Redis,
	Steps:   schedule.Redis, Faults: store.Errors("Redis answers with the error", rediswire.Injectable()),
	Alike:    []string{"LOADING", "MISCONF", "OOM", "READONLY"},
	CanRaise: func(code string, at schedule.Step) bool { return at.Writes || !rediswire.OnWrites(code) },
	WarmForm: strings.NewReplacer("EVAL/", "EVALSHA/", "EVAL_RO/", "EVALSHA_RO/").Replace,
}

var opening = regexp.MustCompile(`^(\*\d+\r\n\$|(PING|AUTH|HELLO|SELECT)\s)`)

// Store is one server, with all its databases.
type Store struct {
	Server *redis.Server // nil if it was started elsewhere

	unread bool
	links  store.Links
	client *goredis.Client // of database 0
	known  atomic.Pointer[commands]

	lookups lookups

	mu      sync.Mutex              // guards the following
	others  map[int]*goredis.Client // by the number of their database
	scripts map[string]bool         // by the sum of their text: whether they use only keys that they declare
}

// commands are those that the server has.
type commands struct {
	infos   map[string]*goredis.CommandInfo // by name in lower case
	writers map[string]bool                 // see redis.Writers
}

// At returns the store of a server that runs at host:port.
func At(addr string) *Store {
	s := &Store{
		client: goredis.NewClient(&goredis.Options{Addr: addr, Protocol: 2}),
		others: map[int]*goredis.Client{}, scripts: map[string]bool{},
	}
	s.known.Store(new(commands))
	return s
}

func start(ctx context.Context, spec store.Spec) (store.Store, error) {
	server, err := redis.NewFrom(ctx, spec.BinDir, filepath.Join(spec.Dir, filepath.Base(spec.Name)+".log"))
	if err == nil {
		err = server.Start(ctx)
	}
	if err != nil {
		return nil, err
	}
	s := At(server.Addr())
	s.Server, s.unread = server, spec.Unread
	if err := s.Prepare(ctx); err != nil {
		return nil, errors.Join(err, s.Close(ctx))
	}
	return s, nil
}

// Addr is the host:port of the server.
func (s *Store) Addr() string { return s.client.Options().Addr }

// Prepare implements store.Preparer. It asks the server once, and leaves no connection to it.
func (s *Store) Prepare(ctx context.Context) error {
	if s.known.Load().infos != nil {
		return nil
	}
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr(), Protocol: 2})
	defer client.Close()
	infos, err := client.Command(ctx).Result()
	if err != nil {
		return fmt.Errorf("ask Redis for its commands: %w", err)
	}
	s.known.Store(&commands{infos, redis.Writers(infos)})
	return nil
}

// info is nil for a command that the server refuses.
func (s *Store) info(name string) *goredis.CommandInfo { return s.known.Load().infos[name] }

// all are the databases that hold keys. The server is asked, since a client may have selected one before the stage began.
func (s *Store) all(ctx context.Context) (databases []*goredis.Client, err error) {
	numbers, err := redis.Databases(ctx, s.client)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range numbers {
		if s.others[n] == nil {
			s.others[n] = goredis.NewClient(&goredis.Options{Addr: s.client.Options().Addr, Protocol: 2, DB: n})
		}
		databases = append(databases, s.others[n])
	}
	return databases, err
}

// Connect implements store.Store.
func (s *Store) Connect(context.Context, int) (store.Path, error) {
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: s.Addr(), Follow: !s.unread})
	if err != nil {
		return nil, err
	}
	s.links.Add(proxy.Proxy)
	path := s.PathOf(proxy)
	if s.unread {
		return path, nil
	}
	return path, proxy.SetController(path.watchingModes(nil))
}

// Unchanged implements store.Pristine.
func (s *Store) Unchanged(ctx context.Context) (bool, error) {
	if s.Server == nil {
		return false, nil
	}
	return s.Server.Unchanged(ctx)
}

// Locate implements store.Queried. The evidence reads the first server.
func (s *Store) Locate(e *evidence.Stores) { e.Redis = cmp.Or(e.Redis, s.Addr()) }

// Close implements store.Store.
func (s *Store) Close(context.Context) error {
	errs := []error{s.links.Close(), s.client.Close()}
	if s.Server != nil {
		errs = append(errs, s.Server.Kill())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, client := range s.others {
		errs = append(errs, client.Close())
	}
	return errors.Join(errs...)
}

// Path implements store.Path.
type Path struct {
	Proxy *rediswire.Proxy
	store *Store
	asked asked
}

// PathOf makes a path of a proxy to this server.
func (s *Store) PathOf(proxy *rediswire.Proxy) *Path { return &Path{Proxy: proxy, store: s} }

// URL implements store.Path.
func (p *Path) URL() string { return "redis://" + p.Proxy.Addr() + "/0" }

// Link implements store.Path.
func (p *Path) Link() *wire.Proxy { return p.Proxy.Proxy }

// SetController implements store.Path.
func (p *Path) SetController(c step.Controller) error {
	if c == nil {
		return p.Proxy.SetController(nil)
	}
	return p.Proxy.SetController(p.watchingModes(p.store.Translate(c)))
}
