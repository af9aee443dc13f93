package trace

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// Record begins to record what the server processes of a testbed send. It leaves out their companions.
func Record(bed *testbed.Testbed) (*Recorder, error) {
	r := &Recorder{running: map[any]Step{}}
	var proxies []*wire.Proxy
	var errs []error
	open := func(store string, p *wire.Proxy) path {
		if !slices.Contains(proxies, p) { // the replicas of a running service share one
			proxies = append(proxies, p)
		}
		return path{r, store, slices.Index(proxies, p)}
	}
	for _, p := range bed.Paths {
		errs = append(errs, p.Proxy.SetController(postgresPath{open(Postgres, p.Proxy.Proxy)}))
	}
	for _, p := range bed.MySQLPaths {
		errs = append(errs, p.Proxy.SetController(mysqlPath{open(MySQL, p.Proxy.Proxy)}))
	}
	for _, p := range bed.RedisPaths {
		errs = append(errs, p.Proxy.SetController(redisPath{open(Redis, p.Proxy.Proxy)}))
	}
	for _, p := range bed.StorePaths {
		if p.Replica > 0 {
			errs = append(errs, p.Proxy.SetController(storePath{open(p.Store, p.Proxy.Proxy)}))
		}
	}
	for i, p := range bed.CallPaths {
		if p.Replica > 0 {
			p.Proxy.SetController(callPath{path{r, p.Service, len(proxies) + i}})
		}
	}
	r.connections = func() (n int64) {
		for _, p := range proxies {
			n += p.Stats().Accepted
		}
		return n
	}
	return r, errors.Join(errs...)
}

// path is one proxy. The types that embed it are the controllers of each protocol.
type path struct {
	*Recorder
	store  string
	number int
}

func (p path) pass(key any, conn uint64, text string) wire.Action {
	p.begin(key, Step{Store: p.store, Conn: Conn{p.number, conn}, Text: text})
	return wire.Action{}
}

type postgresPath struct{ path }

func (p postgresPath) Decide(_ context.Context, step *pgwire.Step) wire.Action {
	text := step.SQL()
	switch {
	case len(step.Executes) > 0:
	case len(step.Prepares) > 0:
		text = "prepare: " + step.Prepares[0].SQL
	default:
		text = step.Kind.String()
	}
	return p.pass(step, step.Conn.ID, text)
}

func (p postgresPath) Ended(step *pgwire.Step, o pgwire.Outcome) {
	p.end(step, func(s *Step) {
		s.Result = o.Code + strings.Join(o.Tags, ",")
		s.Wrote, s.InTx = slices.ContainsFunc(o.Tags, pgwire.ChangedRows), o.TxStatus != 'I'
		s.Undone = o.Code != "" || slices.Contains(o.Tags, "ROLLBACK")
	})
}

type mysqlPath struct{ path }

func (p mysqlPath) Decide(_ context.Context, step *mysqlwire.Step) wire.Action {
	return p.pass(step, step.Conn, step.SQL)
}

func (p mysqlPath) Ended(step *mysqlwire.Step, o mysqlwire.Outcome) {
	p.end(step, func(s *Step) {
		s.Result = fmt.Sprint(o.Code, o.Affected, o.Rows)
		s.Wrote, s.InTx, s.Undone = o.Affected > 0, o.InTx, o.Code != 0
	})
}

type redisPath struct{ path }

// Passive implements rediswire.Passive.
func (redisPath) Passive() {}

func (p redisPath) Decide(_ context.Context, c *rediswire.Command) wire.Action {
	if len(c.Queued) == 0 {
		return p.pass(c, c.Conn, redisText(c.Args))
	}
	texts := []string{"MULTI"}
	for _, args := range c.Queued {
		texts = append(texts, redisText(args))
	}
	return p.pass(c, c.Conn, strings.Join(texts, "; ")+"; EXEC")
}

func (p redisPath) Ended(c *rediswire.Command, o rediswire.Outcome) {
	p.end(c, func(s *Step) { s.Result = o.Reply })
}

// redisText is a command with its first key.
func redisText(args []string) string {
	name, key := strings.ToUpper(args[0]), 1
	switch name {
	case "AUTH": // its argument is a password
		return name
	case "EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO", "FCALL", "FCALL_RO": // the script and the number of keys come first
		if key = 3; len(args) > 2 && args[2] == "0" {
			return name
		}
	}
	if key >= len(args) {
		return name
	}
	return name + " " + args[key]
}

type storePath struct{ path }

func (p storePath) Decide(_ context.Context, r *turnwire.Request) wire.Action {
	return p.pass(r, r.Conn, r.Form)
}

func (p storePath) Ended(r *turnwire.Request, _ wire.End, reply []byte) {
	p.end(r, func(s *Step) { s.Result, s.Wrote = turnwire.Read(reply).Form, !r.Reads && !r.Setup })
}

type callPath struct{ path }

func (p callPath) Decide(_ context.Context, c *httpwire.Call) wire.Action {
	withoutQuery, _, _ := strings.Cut(c.Path, "?")
	return p.pass(c, c.Conn, c.Method+" "+withoutQuery)
}

func (p callPath) Ended(c *httpwire.Call, o httpwire.Outcome) {
	p.end(c, func(s *Step) { s.Result = strconv.Itoa(o.Status) })
}
