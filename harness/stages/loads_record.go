package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
)

// This file records, and finds out by experiment which routes work together on which recorded data.

func recordedLoads(ctx context.Context, o Options, private string) (loads []Load, missed []combined.Route, failed error) {
	s := &setup{o: o, summary: &setupSummary{}}
	s.o.Routes = nil
	if err := s.replan(); err != nil {
		return nil, nil, err
	}
	on, err := openResources(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	defer func() {
		failed = s.o.Target.Redactor().Error(errors.Join(failed, on.pool.Empty(ctx), on.postgres.Close()))
	}()
	rec := &recorder{setup: s, user: &dialog{setup: s}, clock: &clock{began: time.Now()}, on: on}
	all, err := rec.routes(ctx, private)
	if err != nil {
		return nil, nil, err
	}
	chosen, _, err := choose(o, all)
	if err = cmp.Or(err, on.pool.Empty(ctx)); err != nil { // without the seal, the recording's server may hold the port
		return nil, nil, err
	}
	x := loadSearch{o: s.o, on: on, private: private}
	if x.file, err = specfile.Read(o.File); err != nil {
		return nil, nil, err
	}
	var open []*loadRoute
	var keyless []string
	for _, r := range chosen {
		switch {
		case r.Needless, r.In(o.Target.Untested) && len(o.Routes) == 0:
		case r.NotTested != "":
			missed = append(missed, r.Route)
		case !r.hasKey && !r.signed && !r.In(o.Target.MustNotRepeat):
			keyless = append(keyless, r.Name)
		default:
			open = append(open, x.withWays(r))
		}
	}
	if len(keyless) > 0 {
		o.tell("No key, so no load: " + strings.Join(keyless, ", ") + ".")
	}
	for _, k := range rec.heard.Reads {
		x.reads = append(x.reads, x.withWays(&route{Route: combined.Route{Name: k.Name}, kept: k}))
	}
	var loaded []string
	for len(open) > 0 { // each round ends the search of the route whose data it has
		last := slices.MaxFunc(open, byRecording)
		open = slices.DeleteFunc(open, func(r *loadRoute) bool { return r == last })
		load, left, err := x.round(ctx, slices.Concat([]*loadRoute{last}, open), false)
		if err == nil && slices.Contains(left, last) && len(last.kept.Session) > 0 && o.Target.Start.Replicas != 1 {
			load, left, err = x.round(ctx, slices.Concat([]*loadRoute{last}, open), true)
		}
		if err != nil {
			return nil, nil, err
		}
		if slices.Contains(left, last) {
			last.NotTested = last.why
			missed = append(missed, last.Route)
		}
		open = slices.DeleteFunc(left, func(r *loadRoute) bool { return r == last })
		if load.State != nil {
			load.heard, load.heardOn = &rec.heard, s.o.Target
			loads, loaded = append(loads, load), append(loaded, load.Routes...)
		}
	}
	if len(loaded) == 1 { // several get a table at the end
		o.tell("The load goes to " + loaded[0] + ".")
	}
	return loads, missed, nil
}

func byRecording(a, b *loadRoute) int { return a.kept.Number() - b.kept.Number() }

// loadSearch has what the rounds of that experiment share.
type loadSearch struct {
	o       Options
	on      *resources
	file    []byte
	private string       // the folder for large bodies, and for logs before their redaction
	reads   []*loadRoute // that no load has yet
	ids     []string
}

func (x *loadSearch) withWays(r *route) *loadRoute {
	id := fmt.Sprintf("%.32s", strings.Trim(notInFolders.ReplaceAllString(strings.ToLower(r.Name), "-"), "-"))
	if slices.Contains(x.ids, id) {
		id += fmt.Sprint("-", len(x.ids))
	}
	x.ids = append(x.ids, id)
	w := requestWriter{kept: r.kept, describe: x.o.Describe, private: x.private}
	return &loadRoute{route: r, id: id, ways: w.loadWays(), why: "its request cannot be sent again"}
}

// round tries some routes on the data of the first. load has those that work, and left has the others.
// oneProcess is for a session that only one process knows.
func (x *loadSearch) round(ctx context.Context, routes []*loadRoute, oneProcess bool) (load Load, left []*loadRoute, failed error) {
	first, tried := routes[0], slices.Concat(routes, x.reads)
	if len(first.ways) == 0 {
		return load, routes, nil
	}
	var names []string
	endpoints := map[string]writtenEndpoint{}
	for _, r := range tried {
		for n, way := range r.ways {
			if r.isRead() {
				way.Key, way.NoKey, way.Effect = first.ways[0].Key, true, map[string]bool{"none": true}
			}
			names, endpoints[r.nameOfWay(n)] = append(names, r.nameOfWay(n)), way
		}
	}
	all, err := x.group(first, endpoints, names, oneProcess)
	if err != nil {
		first.why = "its request cannot be sent again: " + err.Error()
		return load, routes, nil
	}
	all, _ = all.With(target.Settings{}, "") // it asks for no option
	options := pool.TrafficOptions(all)
	logs := filepath.Join(x.o.Out, filepath.Dir(recordLog), "load")
	if options.Dir, err = os.MkdirTemp(x.private, "logs-"); err != nil {
		return load, nil, err
	}
	defer func() {
		failed = redact.Reword(all.Redactor().Error(failed), strings.NewReplacer(options.Dir, logs).Replace)
		failed = errors.Join(failed, os.MkdirAll(logs, 0o755), redact.CopyLogs(all.Redactor(), options.Dir, logs))
	}()
	s, err := pool.One(x.on.postgres).For(first.state).Serve(ctx, pool.Traffic{Target: all, Dir: options.Dir, Own: true, Options: &options})
	if err != nil {
		return load, nil, err
	}
	defer func() { failed = errors.Join(failed, s.End(ctx, pool.Spoilt), ctx.Err()) }()
	defer s.Operations.Observe(ctx, time.Now()).Close()
	names = nil
	slices.SortStableFunc(tried[:len(routes)], byRecording) // the earliest becomes the main one, since it needs the least
	for _, r := range tried {
		switch way := r.findWay(ctx, s); {
		case way != "":
			names, endpoints[r.id] = append(names, r.id), endpoints[way]
			if !r.isRead() {
				load.Routes = append(load.Routes, r.Name)
			}
		case !r.isRead():
			left = append(left, r)
		}
	}
	if load.Routes == nil {
		return load, left, nil
	}
	maps.DeleteFunc(endpoints, func(name string, _ writtenEndpoint) bool { return !slices.Contains(names, name) })
	x.reads = slices.DeleteFunc(x.reads, func(r *loadRoute) bool { return slices.Contains(names, r.id) })
	load.Target, err = x.group(first, endpoints, names, oneProcess)
	load.State = first.state
	load.Alone = func(route string) (target.Target, error) {
		r := tried[slices.IndexFunc(tried, func(r *loadRoute) bool { return r.Name == route })]
		return x.group(first, endpoints, []string{r.id}, oneProcess)
	}
	return load, left, err
}

// group is the target with the first of some endpoints, and all that can be sent beside it.
func (x *loadSearch) group(of *loadRoute, endpoints map[string]writtenEndpoint, names []string, oneProcess bool) (target.Target, error) {
	written, err := specfile.Line(endpoints, true)
	if err != nil {
		return target.Target{}, err
	}
	groups, err := target.Groups(x.o.Target, withFields(x.file, "endpoints: "+written+"\n"), names)
	if err != nil {
		return target.Target{}, err
	}
	t := groups[0]
	habit.PassPort(x.o.Target, t)
	t.Start.Env = maps.Collect(maps.All(t.Start.Env))
	for _, s := range of.replays[0].settings {
		t.Start.Env[s.Name] = s.Value
	}
	if oneProcess {
		t.Start.OneProcess, t.Start.Replicas = true, 1
	}
	return t, nil
}

// findWay names the first way that does the recorded work under each of three new keys; "" for none.
func (r *loadRoute) findWay(ctx context.Context, s *pool.Session) string {
	explained := false
	for n := range r.ways {
		e, found := s.Client.Target.Endpoint(r.nameOfWay(n))
		if !found || e.Name() != r.nameOfWay(n) { // it has another key
			continue
		}
		if len(renew.Taken(r.kept.Changes, float64(newKeys*len(r.ways)))) > 0 {
			(&renew.Filler{Ops: s.Operations, Client: s.Client, Executions: 1000}).FillFirst(ctx, e)
		}
		why, saved := "", map[string]string(nil)
		for turn := 0; turn < newKeys && why == ""; turn++ {
			saved, why = sendNew(ctx, s, e, r.kept, turn, saved)
		}
		if why == "" {
			return e.Name()
		}
		if !explained && !r.ways[n].isMarked {
			explained = true
			r.why = s.Client.Target.Redactor().Text(why)
		}
	}
	return ""
}

// sendNew says what a request under a new key has done otherwise than the recorded one; "" if nothing. saved is what
// its setup has given, and earlier is that of the turn before.
func sendNew(ctx context.Context, s *pool.Session, e *target.Endpoint, k *record.Kept, turn int, earlier map[string]string) (saved map[string]string, why string) {
	var key string
	user, urls := s.Accounts.Users[0], s.URLs()
	made, err := s.Operations.Run(ctx, operation.Operation{
		Purpose: operation.Control,
		Prepare: func(context.Context) error { return nil },
		Send: func(ctx context.Context) (_ operation.Sent, err error) {
			key, err = s.Client.PrepareKeyAt(ctx, e, user)
			return operation.Sent{OtherRoutes: true}, err
		},
	})
	if err != nil {
		return nil, cmp.Or(ctx.Err(), errors.New("a request that it needs is refused when it is repeated")).Error()
	}
	ended, err := s.Operations.Run(ctx, operation.Operation{
		Purpose: operation.Control,
		Send: func(ctx context.Context) (operation.Sent, error) {
			a, err := s.Client.Ask(ctx, urls[turn%len(urls)], e, target.Usual, user, key)
			if err == nil && !contract.Success(a.Status) {
				err = fmt.Errorf("under a new key it was answered %s", a)
			}
			return operation.Sent{OtherRoutes: true}, err
		},
	})
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err.Error()
	}
	for _, c := range measure.MayBeWork(s.Operations, k.Changes) {
		isAgain := slices.ContainsFunc(ended.Window.Changes, func(now effect.Change) bool { return now.TableName() == c.TableName() })
		if !isAgain && !c.Expires {
			return nil, "under a new key it does not change " + c.TableName() + ", as the recorded request did"
		}
	}
	saved = s.Saved(e.Sender(key, user.ID))
	own := maps.Clone(saved)
	maps.DeleteFunc(own, func(name, value string) bool { return earlier[name] == value })
	if turn == newKeys-1 && meetsByChance(own, made.Window.Changes, ended.Window.Changes) {
		return nil, "it changes a row that its setup has not made"
	}
	return saved, ""
}

// newKeys is how many a way must work with.
const newKeys = 3

// meetsByChance reports whether the id that a setup has given names a row of another table, which happens to have it too.
func meetsByChance(saved map[string]string, setup, request []effect.Change) bool {
	named := false
	for _, c := range request {
		if c.Old == nil || slices.ContainsFunc(request, c.IsMadeBy) || !slices.Contains(slices.Collect(maps.Values(saved)), c.Row) {
			continue
		}
		isOfSetup := func(own effect.Change) bool { return own.Table == c.Table && own.Row == c.Row }
		if named = true; slices.ContainsFunc(setup, isOfSetup) {
			return false
		}
	}
	return named
}
