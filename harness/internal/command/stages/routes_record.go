package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/openapi"
	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/base/redact"
	"github.com/idemstorm/idemstorm/harness/internal/base/specfile"
	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/base/textfile"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// This file gets the routes of a test from a recording.

// recordLog has the output of its source.
const recordLog = "record/command.log"

func (t *Test) recordedRoutes(ctx context.Context, private string) (routes []*route, _ error) {
	names, err := documented(t.o.Target)
	if err != nil {
		return nil, err
	}
	heard, err := t.record(ctx, names)
	if err != nil {
		return nil, err
	}
	log := filepath.Join(t.o.Out, recordLog)
	file, err := specfile.Read(t.o.File)
	if err != nil {
		return nil, err
	}
	if heard.Heard > 0 && heard.Refused != "" {
		t.tell(heard.Refused)
	}
	for _, note := range heard.Notes {
		t.tell(t.o.Target.Redactor().Text(note))
	}
	twice := flow.Find(heard.Steps)
	logged, _ := textfile.Read(target.LogPath(filepath.Join(t.o.Out, filepath.Dir(recordLog)), 1), textfile.Body) // it only gives a hint
	startLog := string(logged)
	for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
		r := t.routeOf(requestWriter{k, t.o.Describe, private, startLog}, file, heard.Settings)
		r.twice = slices.DeleteFunc(slices.Clone(twice), func(t flow.Twice) bool { return t.Route != k.Route })
		routes = append(routes, r)
		t.tellEqual(k)
	}
	if !slices.ContainsFunc(routes, func(r *route) bool { return !r.mayBeIdle }) {
		if t.o.Target.Listen {
			return nil, t.noClickKept(heard)
		}
		return nil, nothingKept(t.o.Target, heard, log)
	}
	if heard.Stale != "" {
		t.tell("Some of " + t.staleClicks(heard))
	}
	t.tell(fmt.Sprintf("Recorded %d requests, and kept %d that change something.", heard.Heard, len(heard.Kept)))
	if heard.Ended != nil {
		hint := ""
		if len(t.o.Target.Data) == 0 {
			hint = " If it needs data that it does not create, add --data dev."
		}
		t.tell(fmt.Sprintf("%s has failed (%v), so some routes may be missing.%s See %s", t.o.Target.Record, heard.Ended, hint, log))
	}
	if heard.Full != "" {
		t.tell("Some routes are left out: " + heard.Full + ".")
	}
	for _, m := range heard.Missed {
		missed := combined.Route{Name: m.Name, Title: m.Name, NotTested: m.Why, Needless: m.Reads, Succeeded: m.HasSucceeded()}
		routes = append(routes, &route{Route: missed})
	}
	return routes, nil
}

func (t *Test) record(ctx context.Context, names record.Names) (record.Recording, error) {
	if t.o.Target.Listen {
		return t.recordClicks(ctx, names)
	}
	t.sources = func() record.Source { return record.Command{} }
	return t.setUpAndRecord(ctx, names)
}

func (t *Test) tell(line string) {
	if t.o.Tell != nil {
		t.o.Tell(line)
	}
}

// routeOf makes a route of a request.
func (t *Test) routeOf(w requestWriter, file []byte, settings record.Settings) *route {
	k := w.kept
	r := &route{Route: combined.Route{Name: k.Name, Title: k.Name, Field: "routes"}, state: k.State, signed: k.Signer.Active()}
	r.noteOtherNames(k)
	fields, err := w.fields(k.Request, nil)
	r.kept, r.replays = k, replaysOf(w, fields, settings)
	var own target.Target
	if err == nil {
		own, err = t.parseRoute(withFields(file, fields), r.settingsName(t.o.Target))
	}
	if err != nil {
		r.NotTested = "its request cannot be sent again: " + t.shared.OneLine(err)
		return r
	}
	r.Request = requestOf(own)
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
				if aimed, err := t.parseRoute(withFields(file, fields), r.settingsName(t.o.Target)); err == nil && !yield(aimed) {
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

// recordOn records once, with the output of the source in path. open takes its testbed, and may be nil.
func (t *Test) recordOn(
	ctx context.Context, of target.Target, names record.Names, path string, open *openRecordings,
) (heard record.Recording, reached preflight.Reached, failed error) {
	from := t.sources()
	failed = t.withRecording(ctx, from, of, path, open, func(ctx context.Context, bed *testbed.Testbed, log *os.File) (err error) {
		heard, err = record.Run(ctx, bed, from, names, log)
		for _, k := range slices.Concat(heard.Kept, heard.Quiet) {
			of.Redactor().Learn(k.Header)
		}
		if of.Listen && len(heard.Kept) > 0 { // a command may write to databases that only its tests use
			bed.NoteDatabases()
		}
		reached = reachedBy(ctx, from, heard, bed, log.Name())
		return err
	})
	if failed != nil {
		reached = preflight.Unopened(failed)
	}
	return heard, reached, failed
}

// recordFunc records on a testbed, with a log.
type recordFunc func(context.Context, *testbed.Testbed, *os.File) error

// forSource is withRecording for a testbed that closes afterwards.
func (t *Test) forSource(ctx context.Context, from record.Source, of target.Target, path string, run recordFunc) error {
	return t.withRecording(ctx, from, of, path, nil, run)
}

// withRecording is withTestbed within the time of the test, in which that of a person does not count.
func (t *Test) withRecording(
	ctx context.Context, from record.Source, of target.Target, path string, open *openRecordings, run recordFunc,
) (err error) {
	if person, isPerson := from.(*record.Person); isPerson {
		defer t.putOffAtOwnLogin(of, person)()
		t.offTheClock(func() { err = t.withPrivateLogs(ctx, of, path, run) })
		return err
	}
	ctx, cancel := context.WithDeadline(ctx, t.deadline())
	defer cancel()
	if of.Listen {
		return t.withPrivateLogs(ctx, of, path, run)
	}
	return t.withTestbed(ctx, of, path, open, run)
}

// withPrivateLogs is withTestbed for a service that may log what a person has typed. The logs reach path only at the
// end, so a test that is killed leaves none.
func (t *Test) withPrivateLogs(ctx context.Context, of target.Target, path string, run recordFunc) error {
	private, err := tempdir.New("idemstorm-logs-")
	if err != nil {
		return err
	}
	dir := filepath.Dir(path)
	err = t.withTestbed(ctx, of, filepath.Join(private.Path, filepath.Base(path)), nil, run)
	err = redact.Reword(err, strings.NewReplacer(private.Path, dir).Replace)
	return errors.Join(err, os.MkdirAll(dir, 0o755), redact.CopyLogs(of.Redactor(), private.Path, dir), private.Remove())
}

// withTestbed opens a testbed for one recording, and a log at path. open takes that testbed if the routes can use it, and
// may be nil.
func (t *Test) withTestbed(ctx context.Context, of target.Target, path string, open *openRecordings, run recordFunc) (failed error) {
	o, err := t.recordingOptions(of)
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o755)); err != nil {
		return err
	}
	log, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { failed = errors.Join(failed, log.Close(), of.Redactor().Logs(filepath.Dir(path))) }()
	o.Dir = filepath.Dir(path)
	running, end := context.WithCancel(t.shortcuts().Learning(ctx))
	defer end()
	stopWatching := endAtRefusedLogin(of, end)
	recording, err := t.pool.OpenRecording(running, o)
	stopWatching()
	if err != nil {
		return fmt.Errorf("%w (logs: %s)", err, o.Dir)
	}
	stays := open != nil && recording.ExpectRoutes(ctx)
	err = run(ctx, recording.Testbed(), log)
	switch isLate := errors.Is(ctx.Err(), context.DeadlineExceeded); {
	case isLate && of.Listen:
		err = fmt.Errorf("the clicks were not played within the time of the test; raise --time. See %s", path)
	case isLate:
		err = fmt.Errorf("record: %s has not ended within the time of the test; it must not watch or wait for a key. See %s", of.Record, path)
	}
	if err != nil || !stays {
		return errors.Join(err, recording.Close(ctx))
	}
	bed := recording.Testbed()
	if bed.Sealed() && len(bed.Replicas) > 0 && len(service.StoresInUse(bed)) == 0 { // so the first checks may run side by side
		t.pace.noteStage(bed.OpenTook(), false)
	}
	*open = append(*open, openRecording{recording, o.Dir})
	return recording.SaveLogs()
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
