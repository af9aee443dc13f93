package stages

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/internal/base/specfile"
	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/request"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/compete"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// A test of several routes is one test for each of them. This file plans those.

func hasRoutes(t target.Target) bool { return t.Records() || t.RouteNames() != nil }

// titleOf names the main request of a target for people.
func titleOf(t target.Target) string {
	if e, _ := t.Endpoint(contract.ServiceRoute); !t.Consumes() {
		path, _, _ := strings.Cut(e.Path, "?")
		return service.Redact(t, e.Method+" "+strings.NewReplacer("{{", "{", "}}", "}").Replace(path))
	}
	return "queue " + t.Message.Queue
}

// route is one that may get a test.
type route struct {
	combined.Route
	kept    *record.Kept    // nil for an endpoint
	replays []replayWay     // the ways to send that request, the likeliest first
	session record.Session  // that its test makes anew, and that its rivals use too; nil for none
	state   *userdata.State // nil for an endpoint
	signed  bool
	twice   []flow.Twice                         // see probe.Route
	others  func(yield func(target.Target) bool) // further recorded requests; nil for none
	// mayBeIdle says that it has shown no change, and that neither a key nor its answer promises one.
	mayBeIdle bool
	// onlySession says that it has shown no work beside its session, and that its answer promises none.
	onlySession bool
	// aimed lists the ways to send it on the resource of another route; nil if they have none in common.
	aimed func(at *route) func(yield func(target.Target) bool)
}

// runRoutes tests each route. It returns an error only if no route came past its check.
func (t *Test) runRoutes(ctx context.Context) (result combined.Result, failed error) {
	folder, err := tempdir.New("idemstorm-routes-")
	if err != nil {
		return t.notBegun(err), err
	}
	defer func() { failed = errors.Join(failed, folder.Remove()) }()
	t.publish(t.notBegun(errors.New(interrupted)))
	list := t.endpointRoutes
	if t.o.Target.Records() {
		list = t.recordedRoutes
	}
	all, err := list(ctx, folder.Path)
	if err != nil {
		return t.notBegun(err), err
	}
	t.renamed = renamed(all)
	chosen, err := t.choose(all)
	if err != nil {
		return t.notBegun(err), err
	}
	turns := t.planTurns(all, chosen, folder.Path)
	t.source = sourceOf(t.o)
	results := t.newBoard(chosen)
	t.takeTurns(ctx, turns, results)
	t.tellWays(turns)
	t.source = sourceOf(t.o) // the main endpoint may have added to the file
	return results.whole(), errorOfAll(turns)
}

func (t *Test) endpointRoutes(context.Context, string) (routes []*route, _ error) {
	file, err := specfile.Read(t.o.File)
	if err != nil {
		return nil, err
	}
	for _, name := range t.o.Target.RouteNames() {
		own, err := t.parseRoute(file, name)
		if err != nil {
			return nil, err
		}
		e, _ := own.Endpoint(contract.ServiceRoute)
		r := &route{signed: own.Webhook.Active()}
		r.Route = combined.Route{Name: name, Title: titleOf(own), Request: requestOf(own), Field: "endpoints"}
		r.aimed = func(at *route) func(func(target.Target) bool) {
			other, _ := t.parseRoute(file, at.Name) // it has been read before
			if theirs, _ := other.Endpoint(contract.ServiceRoute); e.Setup != nil || theirs.Setup != nil {
				return nil // it lacks the values that its own setup saves
			}
			return slices.Values([]target.Target{own})
		}
		routes = append(routes, r)
	}
	for _, r := range routes {
		if slices.ContainsFunc(routes, func(other *route) bool { return other != r && strings.HasPrefix(other.Title+" (", r.Title+" (") }) {
			r.Title += " (" + r.Name + ")"
		}
	}
	return routes, nil
}

func requestOf(t target.Target) string {
	e, _ := t.Endpoint(contract.ServiceRoute)
	return service.Redact(t, e.Method+" "+e.Path) + bodyOf(t)
}

// bodyOf is the beginning of the main request's body, after a line break; "" for none.
func bodyOf(t target.Target) string {
	e, _ := t.Endpoint(contract.ServiceRoute)
	text := binaryData.ReplaceAllString(e.Body.Text, "(binary data)")
	return strings.TrimRight(fmt.Sprintf("\n%.2000s", withPartsAsFields(service.Redact(t, text))), " \n")
}

// withPartsAsFields writes a multipart form with one line for each field. Any other body stays as it is.
func withPartsAsFields(body string) string {
	form := request.Request{Body: body}
	if form.Format() != request.Multipart {
		return body
	}
	var lines []string
	for _, f := range form.Fields() {
		if f.Syntax == request.File {
			f.Value = "(a file)"
		}
		lines = append(lines, fmt.Sprintf("%s: %.120s", f.Name, strings.Join(strings.Fields(f.Value), " ")))
	}
	return strings.Join(lines, "\n")
}

// binaryData may hold a secret that no redactor can find.
var binaryData = regexp.MustCompile(`(\{\{bytes:[^{}]*\}\})+`)

// parseRoute reads the target of one route from a text, as if that stood in the target file of the test.
func (t *Test) parseRoute(text []byte, name string) (target.Target, error) {
	own, err := target.Parse(t.o.File, target.ForRoute(text, name, t.o.Target.File()))
	own.Start.Downloads = t.o.Target.Start.Downloads // a flag may have set it
	return own, err
}

// choose applies Options.Routes and the shard.
func (t *Test) choose(all []*route) ([]*route, error) {
	var names []string
	for _, r := range all {
		names = append(names, r.Name)
	}
	for _, name := range t.o.Routes {
		if !slices.ContainsFunc(all, func(r *route) bool { return r.In([]string{name}) }) {
			return nil, fmt.Errorf("--route: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	var chosen []*route
	for _, r := range all {
		// Each job of a matrix records anew, and may hear other routes. So only the name decides.
		inShard := t.o.Shards == 0 || int(crc32.ChecksumIEEE([]byte(r.Name))%uint32(t.o.Shards)) == t.o.Shard-1
		isDeclined := r.In(t.o.Target.Untested) && len(t.o.Routes) == 0
		switch {
		case len(t.o.Routes) > 0 && !r.In(t.o.Routes):
		case inShard && isDeclined:
			r.NotTested = "the target file names it under untested"
			chosen = append(chosen, r)
		case inShard:
			chosen = append(chosen, r)
		case !isDeclined && r.NotTested == "" && !r.mayBeIdle && !r.onlySession:
			t.inOtherShards++
		}
	}
	if len(chosen) == 0 {
		name := fmt.Sprintf("shard %d/%d", t.o.Shard, t.o.Shards)
		note := combined.Route{Name: name, Title: name, NotTested: "all routes are in other shards", Needless: true}
		chosen = append(chosen, &route{Route: note})
	}
	return chosen, nil
}

var notInFolders = regexp.MustCompile(`[^a-z0-9]+`)

// planTurns gives each chosen route with a request its turn. The main endpoint keeps the file and the folder of the test.
func (t *Test) planTurns(all, chosen []*route, private string) (turns []*routeTurn) {
	raced, folders := map[[2]*route]*compete.Raced{}, map[string]bool{}
	var restarts atomic.Pointer[route] // the first route that asks
	for _, r := range chosen {
		if r.NotTested != "" {
			continue
		}
		turn := &routeTurn{of: r, parent: t, file: t.o.File, own: t.o.File, Route: probe.Route{Title: r.Title, Twice: r.twice}}
		turn.Stocks = r.stocks(t.o.Target, all)
		turn.OwesRestart = func() bool { return restarts.CompareAndSwap(nil, r) || restarts.Load() == r }
		if r.others != nil {
			turn.Another = &compete.Rival{
				Name: "another " + r.Title, Ways: r.others, Events: r.signed, Raced: new(compete.Raced), StandsIn: !r.signed,
			}
		}
		if r.state != nil || r != all[0] {
			name := fmt.Sprintf("%.80s", strings.Trim(notInFolders.ReplaceAllString(strings.ToLower(r.Name), "-"), "-"))
			if name == "" || folders[name] {
				name += fmt.Sprint("-", len(turns)+1)
			}
			folders[name], r.Folder, turn.own = true, "routes/"+name, filepath.Join(private, name+".yaml")
			turn.Again = probe.TestCommand(t.o.File) + " --route " + run.Quote(r.Name)
		}
		for _, other := range all {
			if other == r || other.aimed == nil {
				continue
			}
			if raced[[2]*route{r, other}] == nil {
				raced[[2]*route{r, other}] = new(compete.Raced)
				raced[[2]*route{other, r}] = raced[[2]*route{r, other}]
			}
			if ways := other.aimed(r); ways != nil {
				turn.Rivals = append(turn.Rivals, compete.Rival{
					Name: other.Title, Ways: ways, Events: r.signed && other.signed, Raced: raced[[2]*route{r, other}],
				})
			}
		}
		turns = append(turns, turn)
	}
	return turns
}
