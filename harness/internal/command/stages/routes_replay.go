package stages

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/replay"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
)

// This file looks for the way in which a recorded request does again what it did. The check of its route compares them.

// replayWay is one way to send a recorded request.
type replayWay struct {
	fields   string // of the request
	settings []record.Setting
	session  record.Session // that the fields make anew; nil for none
	redirect string         // matches a recorded answer that is a success only if the file says so, such as a 307; "" for none
	inMemory bool           // only one process knows it
}

// replaysOf lists the ways for a request whose plain fields are given.
func replaysOf(w requestWriter, fields string, settings record.Settings) []replayWay {
	k := w.kept
	if !k.OwnServer { // the started service has taken its tokens
		settings = record.Settings{}
	}
	ways := []replayWay{{fields: fields, settings: settings.Proven}}
	if prefixed, found := prefixedWay(w, settings); found { // the service itself has named that path
		ways = slices.Insert(ways, 0, prefixed)
	}
	if len(settings.Likely) > 0 {
		ways = append(ways, replayWay{fields: fields, settings: slices.Concat(settings.Proven, settings.Likely)})
	}
	// The recorded address may have a port that the service no longer has, or a name that only the tests allow.
	if moved, err := w.fields(withoutSite(k.Request), nil); err == nil && moved != fields {
		ways = append(ways, replayWay{fields: moved, settings: settings.Proven})
	}
	if loggingIn, err := w.fields(k.Request, k.Session); err == nil && len(k.Session) > 0 {
		// The log-in goes to the last process, and the replay to the first. So the first way needs a shared session.
		for _, inMemory := range []bool{false, true} {
			ways = append(ways, replayWay{fields: loggingIn, settings: settings.Proven, session: k.Session, inMemory: inMemory})
		}
	}
	return ways
}

func withoutSite(r record.Request) record.Request {
	r.Header = r.Header.Clone()
	maps.DeleteFunc(r.Header, func(name string, _ []string) bool { return name == "Host" || name == "Origin" || name == "Referer" })
	return r
}

// lines are what the target file of the route needs beside the fields.
func (w replayWay) lines() (lines []verdict.Fix) {
	for _, s := range w.settings {
		value := strings.ReplaceAll(s.Value, "${", "$${")
		lines = append(lines, verdict.Fix{Field: "start", Value: fmt.Sprintf("{env: {%s: %q}}", s.Name, value)})
	}
	if w.inMemory {
		lines = append(lines, verdict.Fix{Field: "start", Value: "{one_process: true}"})
	}
	if w.redirect != "" {
		lines = append(lines, verdict.Fix{Field: "answers", Value: "{success: [" + w.redirect + "]}"})
	}
	return lines
}

// checkNearest takes the first way that does what was recorded. Without one, the route has the result of the nearest.
func (r *routeTurn) checkNearest(ctx context.Context) {
	if r.of.kept == nil {
		r.check(ctx)
		return
	}
	ways := r.of.replays
	if r.foreign != nil {
		ways = []replayWay{r.way}
	}
	r.checkIn(ctx, ways[0])
	for _, way := range ways[1:] {
		if r.Replay.Difference == nil || r.Replay.IsFaithful() || ctx.Err() != nil {
			break
		}
		nearestWay, nearest, test := r.way, r.Replay, r.test
		r.checkIn(ctx, way)
		if d := r.Replay.Difference; d == nil || !d.Less(*nearest.Difference) {
			r.way, r.Replay, r.test = nearestWay, nearest, test
		}
	}
}

func (r *routeTurn) checkIn(ctx context.Context, way replayWay) {
	k := r.of.kept
	way.inMemory = way.inMemory || way.session != nil && r.parent.o.Target.Start.Replicas == 1
	way.redirect = redirectOf(k)
	r.way, r.of.session = way, way.session
	r.Replay = &preflight.Replay{Recorded: replay.Recorded{Status: k.Status, Changes: k.Changes, Foreign: r.foreign}, Advice: adviceFor(k)}
	r.Replay.Sight, r.Replay.StartCalls = k.Sight, k.StartCalls
	r.Replay.LogsIn = way.session != nil
	r.check(ctx)
}

// redirectOf is the replayWay.redirect for a request. It names the page, since a redirect to another one may be an error.
func redirectOf(k *record.Kept) string {
	if contract.Success(k.Status) {
		return ""
	}
	return fmt.Sprintf("{status: %d, redirect: %q}", k.Status, k.Redirect)
}

// adviceFor names what the recording had and a replay lacks. It claims no cause.
func adviceFor(k *record.Kept) (advice string) {
	if len(k.Session) > 0 {
		advice = "It was recorded with a session from " + loginOf(k.Session) + ". "
	}
	if k.Shrunk {
		advice += "The service may not take the small file that the test sends in place of the upload; record one below 1 MiB. "
	}
	if k.OwnServer {
		advice += "If the tests give their own server other secrets or settings, pass those with --env. "
	}
	return fmt.Sprintf("%sIf it needs no verdict, write untested: [%q]", advice, k.Name)
}

// loginOf names the routes that make a session, such as "GET /login and POST /login".
func loginOf(session record.Session) string {
	var routes []string
	for _, step := range session {
		routes = append(routes, step.Route)
	}
	return strings.Join(slices.Compact(routes), " and ")
}

var setupField = regexp.MustCompile(`\bsetup\[\d+\](\.\w+)*`)

// inUsersTerms rewords a text about the private file of a route. The user's file has no field setup[0] for a log-in that
// the test repeats.
func (r *routeTurn) inUsersTerms(text string) string {
	if r.way.session != nil {
		text = setupField.ReplaceAllLiteralString(text, "the repeated log-in by "+loginOf(r.way.session))
	}
	return strings.ReplaceAll(text, r.own, r.file)
}

// lookAgain records once more if some replays lack changes. It opens the turns again whose requests have not
// made those, and reports whether there are any.
func (t *Test) lookAgain(ctx context.Context, turns []*routeTurn) (cleared bool) {
	turns = slices.DeleteFunc(slices.Clone(turns), func(r *routeTurn) bool {
		return r.Replay == nil || r.Replay.Difference == nil || len(r.Replay.Difference.Missing) == 0
	})
	if len(turns) == 0 || ctx.Err() != nil || reachesOutside(t.o.Target) {
		return false
	}
	var kept []*record.Kept
	for _, r := range turns {
		kept = append(kept, r.of.kept)
	}
	t.tell("A replay changes less than its recording. Recording again, to see whether other work made those changes.")
	names, _ := documented(t.o.Target) // it has been read before
	var looks map[*record.Kept][]replay.Look
	log := filepath.Join(t.o.Out, filepath.Dir(recordLog), "again", filepath.Base(recordLog))
	from := t.sources()
	if !unnamed.Network(t.o.Target).Sealed || isExclusive(t.o.Target) {
		_ = t.pool.Empty(ctx) // the recording reports what is still in its way
	}
	err := t.forSource(ctx, from, t.o.Target, log, func(ctx context.Context, bed *testbed.Testbed, log *os.File) (err error) {
		looks, err = record.LookAgain(ctx, bed, from, names, kept, log)
		return err
	})
	if err != nil {
		t.tell("That has failed: " + t.shared.OneLine(err))
		return false
	}
	for _, r := range turns {
		k := r.of.kept
		whole := slices.DeleteFunc(looks[k], func(l replay.Look) bool { return k.LacksWork(l.Changes) })
		if d := r.Replay.Difference; d.IsForeign(whole) {
			r.of.mayBeIdle = r.of.mayBeIdle || k.Method == http.MethodGet // it may have no change of its own
			r.foreign, r.test, r.isDone = d.Missing, nil, false
			cleared = true
		}
	}
	return cleared
}

// tellWays says what the service has got beside its own settings and the recorded requests.
func (t *Test) tellWays(turns []*routeTurn) {
	var names []string
	for _, r := range turns {
		for _, s := range r.way.settings {
			names = append(names, s.Name+" of "+s.Source)
		}
	}
	if slices.ContainsFunc(turns, func(r *routeTurn) bool { return r.way.session != nil }) {
		t.tell("A new process does not know the recorded session, so the test logged in again.")
	}
	slices.Sort(names)
	if len(names) > 0 {
		t.tell("To accept the tokens of the tests, the service got " + strings.Join(slices.Compact(names), ", ") + ".")
	}
}
