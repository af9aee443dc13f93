package redisstore

import (
	"context"
	"crypto/tls"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/server/redis"
)

var exporter = store.Exporter{IsDump: regexp.MustCompile(`\A(REDIS|VALKEY)\d{3}`).Match, Export: export}

// exported are the keys of a server, by the number of their database.
type exported struct {
	keys map[int][]exportedKey
	size int
}

type exportedKey struct {
	name, value string
	lives       time.Duration // 0 is for ever
}

// exportedAtOnce is the number of keys in one round trip.
const exportedAtOnce = 200

var errNewerFormat = errors.New("its format is too new for the test's Redis; put a redis-server of its version first on the PATH")

func export(ctx context.Context, o store.Origin) (store.Data, error) {
	if o.URL == nil {
		return exportFile(ctx, o.Dump)
	}
	options := goredis.Options{Addr: o.URL.Host, Username: o.URL.User.Username()}
	options.Password, _ = o.URL.User.Password()
	if o.URL.Host == "" {
		options.Network, options.Addr = "unix", o.Socket()
	}
	if o.URL.Scheme == "rediss" || o.URL.Scheme == "valkeys" {
		options.TLSConfig = &tls.Config{ServerName: o.URL.Hostname()}
	}
	data, err := exportServer(ctx, options)
	if goredis.IsAuthError(err) {
		err = errors.New("it refuses the log-in; give --data a URL with the right password")
	}
	return data, err
}

// exportFile lets a throwaway server read an RDB file.
func exportFile(ctx context.Context, rdb []byte) (_ store.Data, err error) {
	folder, err := tempdir.New("idemstorm-data-")
	if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	server, err := redis.New(ctx, filepath.Join(folder.Path, "redis.log"))
	if err == nil {
		err = startWith(ctx, server, folder.Path, rdb)
	}
	if err != nil && strings.Contains(err.Error(), "RDB format version") {
		return store.Data{}, errNewerFormat
	} else if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, server.Kill()) }()
	return exportServer(ctx, goredis.Options{Addr: server.Addr()})
}

// startWith replaces the file that a server saves in its folder.
func startWith(ctx context.Context, server *redis.Server, folder string, rdb []byte) error {
	if err := server.Start(ctx); err != nil {
		return err
	}
	err := errors.Join(server.Save(ctx), server.Kill())
	saved, _ := fs.Glob(os.DirFS(folder), "*.rdb") // the pattern is valid
	for _, name := range saved {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), rdb, 0o600))
	}
	if err != nil {
		return err
	}
	return server.Start(ctx)
}

// exportServer uses SCAN and DUMP. SYNC and SAVE could make the server write its files.
func exportServer(ctx context.Context, options goredis.Options) (store.Data, error) {
	first := clientOf(options, 0)
	defer first.Close()
	numbers, err := redis.Databases(ctx, first)
	e := &exported{keys: map[int][]exportedKey{}}
	for i := 0; i < len(numbers) && err == nil; i++ {
		db := clientOf(options, numbers[i])
		err = errors.Join(e.read(ctx, db), db.Close())
	}
	return store.Data{Size: e.size, Fill: e.fill}, err
}

func clientOf(options goredis.Options, database int) *goredis.Client {
	options.DB, options.Protocol, options.MaxRetries, options.ReadTimeout = database, 2, -1, 20*time.Second
	return goredis.NewClient(&options)
}

func (e *exported) read(ctx context.Context, db *goredis.Client) error {
	for cursor, number := uint64(0), db.Options().DB; ; {
		names, next, err := db.Scan(ctx, cursor, "*", exportedAtOnce).Result()
		if err != nil {
			return err
		}
		answers, err := db.Pipelined(ctx, func(p goredis.Pipeliner) error {
			for _, name := range names {
				p.PTTL(ctx, name)
				p.Dump(ctx, name)
			}
			return nil
		})
		if err != nil && !errors.Is(err, goredis.Nil) {
			return err
		}
		for i, name := range names {
			lives := answers[2*i].(*goredis.DurationCmd).Val()
			switch value, err := answers[2*i+1].(*goredis.StringCmd).Result(); {
			case errors.Is(err, goredis.Nil): // it has expired
			case err != nil:
				return err
			case lives != 0:
				e.keys[number] = append(e.keys[number], exportedKey{name, value, max(lives, 0)})
				e.size += len(name) + len(value)
			}
		}
		if e.size > store.LargestData {
			return store.ErrTooLarge
		}
		if cursor = next; cursor == 0 {
			return nil
		}
	}
}

// fill gives each key the time that it had left when it was read.
func (e *exported) fill(ctx context.Context, to store.Store, _ store.Filling) error {
	s := to.(*Store)
	if s.Server == nil {
		return errors.New("the server of Redis is not the test's own")
	}
	for number, keys := range e.keys {
		db := clientOf(goredis.Options{Addr: s.Addr()}, number)
		defer db.Close()
		for some := range slices.Chunk(keys, exportedAtOnce) {
			_, err := db.Pipelined(ctx, func(p goredis.Pipeliner) error {
				for _, k := range some {
					p.RestoreReplace(ctx, k.name, k.lives, k.value) // SCAN may return a key twice
				}
				return nil
			})
			if err != nil && strings.Contains(err.Error(), "payload version") {
				return errNewerFormat
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}
