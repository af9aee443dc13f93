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

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
)

var exporter = store.Exporter{IsDump: regexp.MustCompile(`\A(REDIS|VALKEY)\d{3}`).Match, Version: versionOf, Export: export}

// exported are the keys of a server, by the number of their database.
type exported struct {
	keys     map[int][]exportedKey
	size     int
	byValues bool // see store.Origin.Unfit
}

type exportedKey struct {
	name     string
	value    string        // as DUMP returns it
	commands [][]any       // instead of value
	lives    time.Duration // 0 is for ever
}

// exportedAtOnce is the number of keys in one round trip.
const exportedAtOnce = 200

const newerServer = "put a redis-server of its version first on the PATH"

var errNewerFormat = store.TooNew("its format is too new for the test's Redis", newerServer)

// statedVersion matches a line of INFO, and a field at the beginning of a file.
var statedVersion = regexp.MustCompile(`(?s)(redis|valkey)(?:_version:|-ver.)(\d+\.\d+)`)

func versionOf(ctx context.Context, o store.Origin) (v install.Version) {
	text := string(o.Dump[:min(len(o.Dump), 128)])
	if o.URL != nil {
		client := clientOf(sourceOptions(o), 0)
		defer client.Close()
		text = client.Info(ctx, "server").Val()
	}
	const ownFormatFrom, forkedFrom = 9, "7.2"
	for _, m := range statedVersion.FindAllStringSubmatch(text, -1) {
		v = install.Redis.VersionIn(m[2])
		if m[1] == "valkey" && v.Major() < ownFormatFrom {
			return install.Redis.VersionIn(forkedFrom)
		} else if m[1] == "valkey" {
			return install.Redis.VersionIn("Valkey " + m[2])
		}
	}
	return v
}

func sourceOptions(o store.Origin) goredis.Options {
	options := goredis.Options{Addr: o.URL.Host, Username: o.URL.User.Username()}
	options.Password, _ = o.URL.User.Password()
	if o.URL.Host == "" {
		options.Network, options.Addr = "unix", o.Socket()
	}
	if o.URL.Scheme == "rediss" || o.URL.Scheme == "valkeys" {
		options.TLSConfig = &tls.Config{ServerName: o.URL.Hostname()}
	}
	return options
}

func export(ctx context.Context, o store.Origin) (store.Data, error) {
	if o.URL == nil {
		return exportFile(ctx, o)
	}
	data, err := exportServer(ctx, sourceOptions(o), o.Unfit)
	if goredis.IsAuthError(err) {
		err = errors.New("it refuses the log-in; give --data a URL with the right password")
	}
	return data, err
}

// exportFile lets a throwaway server read an RDB file.
func exportFile(ctx context.Context, o store.Origin) (_ store.Data, err error) {
	const endMark, checksumSize = 0xff, 8
	if end := len(o.Dump) - checksumSize - 1; end < 0 || o.Dump[end] != endMark {
		return store.Data{}, store.ErrCutShort
	}
	folder, err := tempdir.New("idemstorm-data-")
	if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	server, err := redis.NewFrom(ctx, o.BinDir, filepath.Join(folder.Path, "redis.log"))
	if err == nil {
		err = startWith(ctx, server, folder.Path, o.Dump)
	}
	if err != nil && (o.Unfit || strings.Contains(err.Error(), "RDB format version")) {
		return store.Data{}, errNewerFormat
	} else if err != nil {
		return store.Data{}, err
	}
	defer func() { err = errors.Join(err, server.Kill()) }()
	return exportServer(ctx, goredis.Options{Addr: server.Addr()}, false)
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
func exportServer(ctx context.Context, options goredis.Options, byValues bool) (store.Data, error) {
	first := clientOf(options, 0)
	defer first.Close()
	numbers, err := redis.Databases(ctx, first)
	e := &exported{keys: map[int][]exportedKey{}, byValues: byValues}
	for i := 0; i < len(numbers) && err == nil; i++ {
		db := clientOf(options, numbers[i])
		err = errors.Join(e.read(ctx, db), db.Close())
	}
	content := store.Content{"key": 0}
	for _, keys := range e.keys {
		content["key"] += len(keys)
	}
	return store.Data{Size: e.size, Content: content, Fill: e.fill}, err
}

func clientOf(options goredis.Options, database int) *goredis.Client {
	options.DB, options.Protocol, options.MaxRetries, options.ReadTimeout = database, 2, -1, 20*time.Second
	return goredis.NewClient(&options)
}

func (e *exported) read(ctx context.Context, db *goredis.Client) error {
	for cursor := uint64(0); ; {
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
				if err := e.add(ctx, db, exportedKey{name: name, value: value, lives: max(lives, 0)}); err != nil {
					return err
				}
			}
		}
		if e.size > store.LargestData {
			return store.ErrTooLarge
		}
		cursor = next
		if cursor == 0 {
			return nil
		}
	}
}

func (e *exported) add(ctx context.Context, db *goredis.Client, k exportedKey) (err error) {
	e.size += len(k.name) + len(k.value)
	if e.byValues {
		k.value = ""
		k.commands, err = commandsFor(ctx, db, k.name)
	}
	e.keys[db.Options().DB] = append(e.keys[db.Options().DB], k)
	return err
}

// write replaces the key, because SCAN may return it twice.
func (k exportedKey) write(ctx context.Context, p goredis.Pipeliner) {
	if k.value != "" {
		p.RestoreReplace(ctx, k.name, k.lives, k.value)
		return
	}
	p.Del(ctx, k.name)
	for _, words := range k.commands {
		p.Do(ctx, words...)
	}
	if k.lives > 0 {
		p.PExpire(ctx, k.name, k.lives)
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
					k.write(ctx, p)
				}
				return nil
			})
			if err != nil && strings.Contains(err.Error(), "payload version") {
				return errNewerFormat
			} else if err != nil && strings.Contains(err.Error(), "Bad data format") {
				return errors.New("a key has a type of a module, such as JSON, which the test's Redis lacks; give --data a dump without it")
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}
