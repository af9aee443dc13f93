package explore

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/redis"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// redisStore is what a stage knows of the actors' Redis server.
type redisStore struct {
	client   *goredis.Client                 // of database 0
	commands map[string]*goredis.CommandInfo // by name in lower case
	expires  time.Duration                   // keys that live no longer may expire between two steps

	mu      sync.Mutex              // guards the following
	others  map[int]*goredis.Client // by the number of their database
	scripts map[string]bool         // by the sum of their text: whether they use only keys that they declare
}

// brief is how long a key may live that is no lock. Some libraries try out with such a key what the server can do.
const brief = 100 * time.Millisecond

// all are the databases that hold keys. The server is asked, since a client may have selected one before the stage began.
func (s *redisStore) all(ctx context.Context) (databases []*goredis.Client, err error) {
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

func (s *redisStore) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	errs := []error{s.client.Close()}
	for _, client := range s.others {
		errs = append(errs, client.Close())
	}
	return errors.Join(errs...)
}

func openRedis(ctx context.Context, addr string, expires time.Duration) (*redisStore, error) {
	client := goredis.NewClient(&goredis.Options{Addr: addr, Protocol: 2})
	commands, err := client.Command(ctx).Result()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("ask Redis for its commands: %w", err), client.Close())
	}
	return &redisStore{client: client, commands: commands, expires: expires, others: map[int]*goredis.Client{}, scripts: map[string]bool{}}, nil
}

// redisTable is the name of all keys of Redis in footprints.
const redisTable = "redis"

// redisCommand is one command, and what it touches.
type redisCommand struct {
	args   []string
	counts bool // see read
	keys   []string
	free   bool // it may use other keys, too
	reads  bool
	writes bool
}

// readAll reads a command, or all that a transaction runs. form is what it looks like, with its keys; counts says whether one of them counts.
func (s *redisStore) readAll(ctx context.Context, c *rediswire.Command) (all []redisCommand, form string, counts bool) {
	commands := c.Queued
	if len(commands) == 0 {
		commands = [][]string{c.Args}
	}
	for _, args := range commands {
		command, seen := s.read(ctx, args)
		command.args, command.counts = args, seen
		all, counts = append(all, command), counts || seen
		form += strings.Join(append([]string{args[0]}, command.keys...), " ") + "\n"
	}
	return all, form, counts
}

// read finds out what a command touches. counts is false for a command that no other client can observe, and for one that waits in the server: holding
// it would order nothing.
func (s *redisStore) read(ctx context.Context, args []string) (c redisCommand, counts bool) {
	name := strings.ToLower(args[0])
	info := s.commands[name]
	if info == nil { // the server refuses it
		return c, false
	}
	has := func(flag string) bool { return slices.Contains(info.Flags, flag) }
	mayBlock := has("blocking") || slices.Contains(info.ACLFlags, "@blocking") // Redis 6 has only the category
	blocks := mayBlock && (!strings.HasPrefix(name, "xread") || slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(arg, "block") }))
	script := isScript(name) && !strings.HasSuffix(name, "_ro")
	c.writes, c.reads = has("write") || script, has("readonly") || name == "watch" || isScript(name)
	c.free = s.free(args)
	switch {
	case strings.HasPrefix(name, "sort") && slices.ContainsFunc(args, func(arg string) bool { return strings.EqualFold(arg, "by") || strings.EqualFold(arg, "get") }):
		// it may use any key
	case name == "xgroup" && len(args) > 2:
		c.writes, c.keys = true, args[2:3]
	case has("movablekeys"):
		all := make([]any, len(args))
		for i, arg := range args {
			all[i] = arg
		}
		c.keys, _ = s.client.CommandGetKeys(ctx, all...).Result() // fails if there are none
	case info.FirstKeyPos > 0 && info.StepCount > 0:
		last := int(info.LastKeyPos)
		if last < 0 {
			last += len(args)
		}
		for at := int(info.FirstKeyPos); at <= last && at < len(args); at += int(info.StepCount) {
			c.keys = append(c.keys, args[at])
		}
	}
	return c, !blocks && (c.writes || c.reads)
}

// footprint of a command that names no key touches all of them. Others see a change at once.
func (c redisCommand) footprint() (f schedule.Footprint) {
	as := schedule.Sees
	if c.writes {
		as |= schedule.Locks | schedule.Deletes
	}
	if len(c.keys) == 0 || c.free {
		f.Uses = []schedule.Use{{Of: redisTable, As: as}}
	}
	for _, key := range c.keys {
		f = f.Union(keyFootprint(key, as))
	}
	return f.Union(f.End())
}

func keyFootprint(key string, as schedule.Access) schedule.Footprint {
	return schedule.Footprint{Uses: []schedule.Use{{Of: redisTable, Rows: schedule.Cells([]schedule.Cell{{Column: "key", Value: key}}), As: as}}}
}

// text writes a command for people. Values may hold secrets; without them, it shows the keys, the options and the numbers.
func (c redisCommand) text(values bool) string {
	words := []string{strings.ToUpper(c.args[0])}
	for i, arg := range c.args[1:] {
		_, notNumber := strconv.ParseInt(arg, 10, 64)
		script := i == 0 && strings.HasPrefix(words[0], "EVAL")
		switch option := strings.ToUpper(arg); {
		case values, script, notNumber == nil, slices.Contains(c.keys, arg):
		case slices.Contains(redisOptions, option):
			arg = option
		default:
			arg = "…"
		}
		words = append(words, rediswire.Quote(schedule.OneLine(arg)))
	}
	return strings.Join(words, " ")
}

// redisOptions are words that are no values, in commands that locks and stored answers use.
var redisOptions = []string{"NX", "XX", "GT", "LT", "CH", "INCR", "EX", "PX", "EXAT", "PXAT", "GET", "KEEPTTL", "PERSIST", "WITHSCORES", "LEFT", "RIGHT", "COUNT", "LIMIT", "FIELDS"}

// timeToLive returns how long a key has left; 0 if it does not expire soon enough to count.
func (s *redisStore) timeToLive(ctx context.Context, db *goredis.Client, key string) time.Duration {
	left, err := db.PTTL(ctx, key).Result()
	if err != nil || left <= brief || left > s.expires {
		return 0
	}
	return left
}

// expireScript deletes a key, unless it has been replaced by one that lives longer.
const expireScript = `
local left = redis.call('PTTL', KEYS[1])
if left < 0 or left > tonumber(ARGV[1]) then return 0 end
return redis.call('DEL', KEYS[1])`

// expire ends the time to live of a key, and says what became of it.
func (s *redisStore) expire(ctx context.Context, db *goredis.Client, key string) string {
	deleted, err := db.Eval(ctx, expireScript, []string{key}, s.expires.Milliseconds()).Int()
	switch {
	case err != nil:
		return err.Error()
	case deleted == 0:
		return "the key is not there any more"
	}
	return "the key is gone"
}

// ExpireLocks lets the time pass for which the locks of a key live: nobody works on it any more.
func (s *Stage) ExpireLocks(ctx context.Context, key string) {
	s.mu.Lock()
	written := slices.Clone(s.written)
	s.mu.Unlock()
	for _, e := range written {
		if strings.Contains(e.key, key) {
			e.drop(ctx)
		}
	}
	if s.redis == nil || s.redis.expires == 0 {
		return
	}
	databases, _ := s.redis.all(ctx) // a server that is down has no locks
	for _, db := range databases {
		for _, lock := range keysWith(ctx, db, key) {
			s.redis.expire(ctx, db, lock)
		}
	}
}

// keysWith lists the keys that contain a text, sorted.
func keysWith(ctx context.Context, db *goredis.Client, text string) (keys []string) {
	for found := db.Scan(ctx, 0, "*"+globs.Replace(text)+"*", scanned).Iterator(); found.Next(ctx); {
		keys = append(keys, found.Val())
	}
	slices.Sort(keys)
	return keys
}

// scanned is how many keys Redis looks at in one command.
const scanned = 1000

var globs = strings.NewReplacer(`*`, `\*`, `?`, `\?`, `[`, `\[`, `\`, `\\`)

// KeepRedis remembers all keys of Redis, and returns a function that puts them back.
func (s *Stage) KeepRedis(ctx context.Context) (restore func(context.Context) error, err error) {
	if s.redis == nil {
		return func(context.Context) error { return nil }, nil
	}
	type kept struct {
		key, value string
		lives      time.Duration
	}
	all := map[*goredis.Client][]kept{}
	databases, err := s.redis.all(ctx)
	if err != nil {
		return nil, err
	}
	for _, db := range databases {
		keys := db.Scan(ctx, 0, "*", scanned).Iterator()
		for keys.Next(ctx) {
			value, err := db.Dump(ctx, keys.Val()).Result()
			if errors.Is(err, goredis.Nil) { // it has expired
				continue
			}
			lives, failed := db.PTTL(ctx, keys.Val()).Result()
			if err := errors.Join(err, failed); err != nil {
				return nil, fmt.Errorf("remember the keys of Redis: %w", err)
			}
			all[db] = append(all[db], kept{keys.Val(), value, max(lives, 0)})
		}
		if err := keys.Err(); err != nil {
			return nil, fmt.Errorf("remember the keys of Redis: %w", err)
		}
	}
	return func(ctx context.Context) error {
		now, err := s.redis.all(ctx)
		if err != nil {
			return err
		}
		added := slices.DeleteFunc(now, func(db *goredis.Client) bool { return slices.Contains(databases, db) })
		for _, db := range slices.Concat(databases, added) {
			_, err := db.TxPipelined(ctx, func(p goredis.Pipeliner) error {
				p.FlushDB(ctx)
				for _, k := range all[db] {
					p.Restore(ctx, k.key, k.lives, k.value)
				}
				return nil
			})
			if err != nil {
				return fmt.Errorf("put the keys of Redis back: %w", err)
			}
		}
		return nil
	}, nil
}

// RedisGate makes a controller for one proxy to Redis. owner is the actor whose connections it sees, from 0, or Shared.
func (s *Stage) RedisGate(owner int) rediswire.Controller {
	return s.Process("", "", owner).RedisGate()
}

// RedisGate makes a controller for one of the process's proxies to Redis.
func (p *Process) RedisGate() rediswire.Controller { return &redisGate{p.gate()} }

type redisGate struct{ gate }

// command is a command as a schedule shows it.
type commandView struct {
	step schedule.Step
	keys []string // that it writes
	form string   // with its keys
	asks string   // what stays the same when a request sends the command again
}

// changing are the times and the random texts that a request writes anew into each attempt to get a lock.
var changing = regexp.MustCompile(`\d{10,}(?:\.\d+)?|[0-9A-Za-z+/_-]{16,}=*`)

// describe returns a command as schedules show it. counts is false for one that passes unheld.
func (g *redisGate) describe(ctx context.Context, c *rediswire.Command, watched schedule.Footprint) (out commandView, touched schedule.Footprint, counts bool) {
	all, form, counts := g.stage.redis.readAll(ctx, c)
	out.form = form
	var texts, forms []string
	for _, command := range all {
		texts = append(texts, command.text(g.stage.opts.Params))
		forms = append(forms, fmt.Sprintf("%s/%d", strings.ToUpper(command.args[0]), len(command.args)))
		values := 1 // which follow the name and the keys
		for i, arg := range command.args {
			if slices.Contains(command.keys, arg) {
				values = i + 1
			}
		}
		out.asks += strings.Join(command.args[:values], "\x00") + "\x00" + changing.ReplaceAllString(strings.Join(command.args[values:], "\x00"), "?") + "\x01"
		if command.counts {
			touched = touched.Union(command.footprint())
		}
		if command.writes {
			out.step.Writes = true
			out.keys = append(out.keys, command.keys...)
		}
	}
	if len(c.Queued) > 0 {
		texts = slices.Concat([]string{"MULTI"}, texts, []string{"EXEC"})
		touched = touched.Union(watched)
	}
	out.step.Kind, out.step.Store, out.step.SQL, out.step.Form = schedule.Statement, schedule.Redis, strings.Join(texts, "; "), strings.Join(forms, " ")
	g.stage.learn(touched, "")
	g.stage.learnCommand(form, touched)
	out.step.Footprint = g.stage.sharedPart(touched)
	return out, touched, counts
}

// Decide holds a command until the schedule releases it.
func (g *redisGate) Decide(ctx context.Context, c *rediswire.Command) wire.Action {
	if g.ignores() {
		return wire.Action{}
	}
	w := connection{g.number, c.Conn}
	described, touched, counts := g.describe(ctx, c, g.stage.current.Load().watched(w))
	h := &heldStep{step: described.step, raw: c, conn: w, keys: described.keys, asks: described.asks}
	through, action := &g.gate, wire.Action{}
	if counts {
		through, action = g.admit(ctx, func() sighting { return otherSighting(h, redisForm(described.form)) })
	} else if len(described.keys) > 0 && g.waitsForWork(redisForm(described.form)) {
		through = nil
	}
	switch r := g.stage.current.Load(); {
	case through == nil:
		return action
	case r == nil && counts:
		g.stage.delay(ctx, described.form)
	case r == nil:
		g.stage.delay(ctx, "")
	case counts:
		return r.await(ctx, r.holdCommand(through, c, h, touched))
	case len(described.keys) > 0:
		r.noteWhileHolding("this command may wait in Redis, so it was not ordered: " + described.step.SQL)
	}
	return wire.Action{}
}

// watched is what a connection to Redis watches. r may be nil.
func (r *scheduleRun) watched(w connection) schedule.Footprint {
	if r == nil {
		return schedule.Footprint{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.session(w).tx
}

func (r *scheduleRun) holdCommand(g *gate, c *rediswire.Command, h *heldStep, touched schedule.Footprint) *heldStep {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open {
		return nil
	}
	switch s := r.session(h.conn); c.Name() { // what is watched decides whether the transaction runs
	case "WATCH":
		s.tx = s.tx.Union(touched)
	case "EXEC":
		s.tx = schedule.Footprint{}
	}
	return r.hold(g, h)
}

// Ended tells the schedule how a command ended.
func (g *redisGate) Ended(c *rediswire.Command, outcome rediswire.Outcome) {
	ofJob := g.stage.jobs.left(c, func() ending {
		empty := slices.Contains([]string{"(nil)", "(integer) 0", "(0 elements)"}, outcome.Reply)
		return ending{rows: !empty, failed: outcome.Error != "" || !reached(outcome.End)}
	})
	r := g.stage.current.Load()
	if r == nil {
		if g.stage.slow.Load() {
			if _, _, counts := g.stage.redis.readAll(context.Background(), c); counts {
				g.noteEnd(ofJob)
			}
		}
		return
	}
	if resume := r.commandEnded(c, outcome); resume != nil {
		<-resume
	}
}

func (r *scheduleRun) commandEnded(c *rediswire.Command, outcome rediswire.Outcome) (resume <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.steps[c]
	if h == nil {
		return nil
	}
	if outcome.End == wire.Answered && outcome.Error == "" && !r.open {
		r.mayExpireInRedis(c, h.keys)
	}
	r.noteReply(h, outcome.Reply)
	var tags []string
	if outcome.Reply != "" && outcome.Error == "" {
		tags = []string{outcome.Reply}
	}
	return r.end(h, schedule.Ended{End: outcome.End.String(), Tags: tags, Code: outcome.Error})
}

// mayExpireInRedis lets the keys that a command has written expire in a later step, if they have a time to live. The caller holds mu.
func (r *scheduleRun) mayExpireInRedis(c *rediswire.Command, written []string) {
	store := r.stage.redis
	arguments, free := store.freeArguments(c)
	if r.time() < 0 || len(written) == 0 && !free {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), stuckAfter)
	defer cancel()
	databases, err := store.all(ctx)
	if err != nil {
		r.note("no key expired: " + err.Error())
	}
	for _, db := range databases {
		keys := slices.Concat(written, arguments)
		if free && r.c.Key != "" { // the script may have put the name together
			keys = append(keys, keysWith(ctx, db, r.c.Key)...)
		}
		for _, key := range keys {
			if r.hasExpiryKey(schedule.Redis, key) {
				continue
			}
			if lives := store.timeToLive(ctx, db, key); lives > 0 {
				r.mayExpire(expiryKey{
					key: key, store: schedule.Redis, lives: lives, touches: keyFootprint(key, schedule.Sees|schedule.Locks|schedule.Deletes),
					drop: func(ctx context.Context) string { return store.expire(ctx, db, key) },
				})
			}
		}
	}
}
