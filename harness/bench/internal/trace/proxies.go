package trace

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Record begins to record what the server processes of a testbed send. It leaves out their companions.
func Record(bed *testbed.Testbed) (*Recorder, error) {
	r := &Recorder{running: map[any]Step{}}
	var mu sync.Mutex
	var paths []store.Path
	_, err := bed.Attached().Control(func(route *store.Route) step.Controller {
		if route.Process <= 0 {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		if !slices.Contains(paths, route.Path) { // the replicas of a running service share one
			paths = append(paths, route.Path)
		}
		return path{r, route.To, slices.Index(paths, route.Path)}
	})
	r.connections = func() (n int64) {
		mu.Lock()
		defer mu.Unlock()
		for _, p := range paths {
			if link := p.Link(); link != nil {
				n += link.Stats().Accepted
			}
		}
		return n
	}
	return r, err
}

// path is the controller of one path. It analyses no step, since that takes time.
type path struct {
	*Recorder
	to     *store.Named
	number int
}

// Passive implements step.Passive.
func (path) Passive() {}

// Decide implements step.Controller.
func (p path) Decide(_ context.Context, s *step.Step) wire.Action {
	name := p.to.Name
	if d := p.to.Driver; d.Field != "" && !d.Service {
		name = d.Title
	}
	p.begin(s, Step{Store: name, Conn: Conn{p.number, s.Conn}, Text: cmp.Or(s.Brief, s.Form)})
	return wire.Action{}
}

// Ended implements step.Controller. Where no answer tells of a write, the step itself does.
func (p path) Ended(s *step.Step, o step.Outcome) {
	p.end(s, func(out *Step) {
		out.Result = cmp.Or(o.Brief, o.Code+strings.Join(o.Tags, ","))
		out.Wrote = !p.to.Driver.Service && (o.Wrote && !o.Perhaps || s.Writes)
		out.InTx, out.Undone = o.After == durable.Open, o.Code != "" || o.After == durable.Undone
	})
}
