package redisstore

import (
	"context"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// modes has the commands by which a client finds its servers, with the mode that it then needs.
var modes = map[string]string{
	"CLUSTER SLOTS": "Redis Cluster", "CLUSTER SHARDS": "Redis Cluster", "SENTINEL GET-MASTER-ADDR-BY-NAME": "Redis Sentinel",
}

// insists is after how many such commands a client is taken to need its mode. Some ask once, and then do without.
const insists = 10

// asked is the mode for which a process has asked since it last used a key.
type asked struct {
	mu    sync.Mutex
	mode  string
	times int
}

// Unsupported implements store.Limited.
func (p *Path) Unsupported() (why string, sure bool) {
	p.asked.mu.Lock()
	defer p.asked.mu.Unlock()
	if p.asked.times == 0 {
		return "", false
	}
	return "the service asks for " + p.asked.mode + ", and the test has only a single Redis server; " +
		"start the service in its mode for one server, such as with a variable in start.env", p.asked.times >= insists
}

// modeWatch notes the commands of a path for Unsupported and OnlyRead, and passes them to a controller if there is one.
type modeWatch struct {
	path *Path
	next rediswire.Controller
}

func (p *Path) watchingModes(next rediswire.Controller) rediswire.Controller {
	if _, watches := next.(rediswire.Passive); watches || next == nil {
		return passive{modeWatch{p, next}}
	}
	return modeWatch{p, next}
}

func (w modeWatch) Decide(ctx context.Context, c *rediswire.Command) wire.Action {
	if len(c.Args) > 0 {
		w.note(c)
	}
	if w.next == nil {
		return wire.Action{}
	}
	return w.next.Decide(ctx, c)
}

func (w modeWatch) note(c *rediswire.Command) {
	s, a, key := w.path.store, &w.path.asked, ""
	if info := s.info(strings.ToLower(c.Args[0])); info != nil && info.FirstKeyPos > 0 && int(info.FirstKeyPos) < len(c.Args) {
		key = c.Args[info.FirstKeyPos]
	}
	s.lookups.note(key, s.known.Load().writers[c.Name()])
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case key != "":
		a.times = 0
	case len(c.Args) > 1:
		if mode := modes[c.Name()+" "+strings.ToUpper(c.Args[1])]; mode != "" {
			a.mode, a.times = mode, a.times+1
		}
	}
}

func (w modeWatch) Ended(c *rediswire.Command, o rediswire.Outcome) {
	if w.next != nil {
		w.next.Ended(c, o)
	}
}
