package stages

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/openapi"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/textfile"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// This file gets the routes of a test from a recording.

func (r *recorder) routes(ctx context.Context, private string) (routes []*route, _ error) {
	names, err := documented(r.setup.o.Target)
	if err != nil {
		return nil, err
	}
	heard, err := r.record(ctx, names)
	if err != nil {
		return nil, err
	}
	r.setup.savePort()
	o := r.setup.o // with the repairs of the recording
	r.heard = heard
	log := filepath.Join(o.Out, recordLog)
	file, err := specfile.Read(o.File)
	if err != nil {
		return nil, err
	}
	if heard.Heard > 0 && heard.Refused != "" {
		o.tell(heard.Refused)
	}
	for _, note := range heard.Notes {
		o.tell(o.Target.Redactor().Text(note))
	}
	twice := flow.Find(heard.Steps)
	logged, _ := textfile.Read(target.LogPath(filepath.Join(o.Out, filepath.Dir(recordLog)), 1), textfile.Body) // it only gives a hint
	startLog := string(logged)
	for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
		one := routeOf(r.setup, requestWriter{k, o.Describe, private, startLog}, file, heard.Settings)
		one.twice = slices.DeleteFunc(slices.Clone(twice), func(w flow.Twice) bool { return w.Route != k.Route })
		routes = append(routes, one)
		tellEqual(o, k)
	}
	if !slices.ContainsFunc(routes, func(one *route) bool { return !one.mayBeIdle }) {
		if o.Target.Listen {
			return nil, noClickKept(o, heard)
		}
		return nil, nothingKept(o.Target, heard, log)
	}
	if heard.Stale != "" {
		o.tell("Some of " + staleClicks(o, heard))
	}
	o.tell(recordedLine(heard))
	if heard.Ended != nil {
		hint := ""
		if len(o.Target.Data) == 0 {
			hint = " If it needs data that it does not create, add --data dev."
		}
		o.tell(fmt.Sprintf("%s has failed (%v), so some routes may be missing.%s See %s", o.Target.Record, heard.Ended, hint, log))
	}
	if heard.Full != "" {
		o.tell("Some routes are left out: " + heard.Full + ".")
	}
	for _, m := range heard.Missed {
		missed := combined.Route{Name: m.Name, Title: m.Name, NotTested: m.Why, Needless: m.Reads, Succeeded: m.HasSucceeded()}
		routes = append(routes, &route{Route: missed})
	}
	return routes, nil
}

// recordedLine counts the requests that become routes.
func recordedLine(heard record.Recording) string {
	line := fmt.Sprintf("Recorded %d requests, and kept %d that change something.", heard.Heard, len(heard.Kept))
	if len(heard.Quiet) > 0 {
		line += fmt.Sprintf(" The test watches %d more for later work.", len(heard.Quiet))
	}
	return line
}

func (r *recorder) record(ctx context.Context, names record.Names) (record.Recording, error) {
	if heard := r.setup.o.heard; heard != nil {
		return *heard, nil
	}
	if r.setup.o.Target.Listen {
		return r.recordClicks(ctx, names)
	}
	r.sources = func() record.Source { return record.Command{} }
	return r.setUpAndRecord(ctx, names)
}

// routeOf makes a route of a request.
func routeOf(s *setup, w requestWriter, file []byte, settings record.Settings) *route {
	o, k := s.o, w.kept
	r := &route{Route: combined.Route{Name: k.Name, Title: k.Name, Field: "routes"}, state: k.State, signed: k.Signer.Active()}
	r.Equal, r.EqualNames = k.Equal, result.JoinNames(k.EqualNames...)
	fields, err := w.fields(k.Request, nil)
	r.kept, r.replays = k, replaysOf(w, fields, settings)
	var own target.Target
	if err == nil {
		own, err = parseRoute(o, withFields(file, fields), r.Name)
	}
	if err != nil {
		r.NotTested = "its request cannot be sent again: " + s.plan.shared.OneLine(err)
		return r
	}
	r.Request, r.hasKey = requestOf(own), own.Key.In != target.KeyInNone
	if own.Key.In == target.KeyInHeader && !r.signed {
		r.KeyHeader = own.Key.Header
	}
	r.mayBeIdle = len(k.Changes) == 0 && (own.Key.In == target.KeyInNone || k.MayBeIgnored) && k.Status != http.StatusAccepted
	r.onlySession = k.OnlySession && k.Status != http.StatusAccepted
	targets := func(at *route, ways []record.Request) func(func(target.Target) bool) {
		if len(ways) == 0 {
			return nil
		}
		return func(yield func(target.Target) bool) {
			for _, way := range ways {
				fields, _ := w.fields(way, at.session) // it differs from the first only in some values
				if aimed, err := parseRoute(o, withFields(file, fields), r.Name); err == nil && !yield(aimed) {
					return
				}
			}
		}
	}
	r.others = targets(r, k.Others())
	r.aimed = func(at *route) func(func(target.Target) bool) {
		ways := k.Aim(at.kept)
		if k.MayMeet(at.kept) { // as it was sent, it may need a row that the other one creates
			ways = append(ways, k.Request)
		}
		return targets(at, ways)
	}
	return r
}

// documented reads the OpenAPI document of a target. One that is only found may be of any form.
func documented(t target.Target) (names record.Names, err error) {
	dir := filepath.Dir(t.File())
	if t.OpenAPI != "" {
		if names.Base, names.Documented, err = openapi.Routes(filepath.Join(dir, t.OpenAPI)); err != nil {
			return names, fmt.Errorf("%s: openapi: %w", t.PathArgument(), err)
		}
		return names, nil
	}
	for _, file := range []string{"openapi.yaml", "openapi.yml", "openapi.json"} {
		if base, routes, err := openapi.Routes(filepath.Join(dir, file)); err == nil {
			return record.Names{Base: base, Documented: routes}, nil
		}
	}
	return names, nil
}

const otherWays = "Record a command that calls the service over HTTP, such as newman or a script of curl lines, or give one request with --curl"

func nothingKept(t target.Target, heard record.Recording, log string) error {
	switch {
	case heard.Heard == 0 && heard.Refused != "":
		return fmt.Errorf("record: no request of %s was heard (see %s). %s", t.Record, log, heard.Refused)
	case heard.Heard == 0 && heard.Ended != nil:
		return fmt.Errorf("record: %s has failed (%w) before it sent a request: %s. See %s", t.Record, heard.Ended, process.End(log), log)
	case heard.Heard == 0 && !t.WantsSeal():
		return fmt.Errorf("record: %s sent no request to the port in %s; without the seal, a server inside the tests cannot be heard. %s",
			t.Record, t.Start.PortEnv, otherWays)
	case heard.Heard == 0:
		return fmt.Errorf("record: %s sent no HTTP request over a socket; its tests may call the handlers directly, or come from a cache. %s", t.Record, otherWays)
	case len(heard.Quiet) > 0 && (heard.Ended == nil || !slices.ContainsFunc(heard.Missed, func(m record.Missed) bool { return m.Failed })):
		return fmt.Errorf("record: no request of %s changed a store; its tests may mock the stores, or roll back. %s", t.Record, otherWays)
	}
	why := "they only read"
	if at := slices.IndexFunc(heard.Missed, func(m record.Missed) bool { return !m.Reads }); at >= 0 {
		why = heard.Missed[at].Name + ": " + heard.Missed[at].Why
	}
	return fmt.Errorf("record: none of the %d requests of %s could be kept (%s). If they need tables or data, add --migrate or --data dev. See %s",
		heard.Heard, t.Record, why, log)
}

// lookAgain records once more, and returns what some kept requests have changed this time.
func (r *recorder) lookAgain(ctx context.Context, kept []*record.Kept) (looks map[*record.Kept][]replay.Look, err error) {
	o := r.setup.o
	o.tell("A replay changes less than its recording. Recording again, to see whether other work made those changes.")
	names, _ := documented(o.Target) // it has been read before
	log := filepath.Join(o.Out, filepath.Dir(recordLog), "again", filepath.Base(recordLog))
	from := r.sources()
	if !unnamed.Network(o.Target).Sealed || isExclusive(o.Target) {
		_ = r.on.pool.Empty(ctx) // the recording reports what is still in its way
	}
	err = r.withRecording(ctx, from, o.Target, log, nil, func(ctx context.Context, bed *testbed.Testbed, log *os.File) (err error) {
		looks, err = record.LookAgain(ctx, bed, from, names, kept, log)
		return err
	})
	return looks, err
}
