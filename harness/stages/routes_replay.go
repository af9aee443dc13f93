package stages

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/provider/browser"
)

// This file lists the ways in which a recorded request may do again what it did. The check of its route compares them.

// replayWay is one way to send a recorded request.
type replayWay struct {
	fields   string // of the request
	settings []record.Setting
	session  record.Session // that the fields make anew; nil for none
	redirect string         // matches a recorded answer that is a success only if the file says so, such as a 307; "" for none
	relogin  string         // the fields of a way with a session, for the time when the recorded token has expired; "" for none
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
		for i := range ways {
			ways[i].relogin = loggingIn
		}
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
func (w replayWay) lines() (lines []result.Fix) {
	for _, s := range w.settings {
		value := strings.ReplaceAll(s.Value, "${", "$${")
		lines = append(lines, result.Fix{Field: "start", Value: fmt.Sprintf("{env: {%s: %q}}", s.Name, value)})
	}
	if w.inMemory {
		lines = append(lines, result.Fix{Field: "start", Value: "{one_process: true}"})
	}
	if w.redirect != "" {
		lines = append(lines, result.Fix{Field: "answers", Value: "{success: [" + w.redirect + "]}"})
	}
	return lines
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

// savedBy is what each request of a session has given in the recording, under the names that its fields have.
func savedBy(session record.Session) map[int]map[string]string {
	var given renewed
	all := map[int]map[string]string{}
	for i, step := range session {
		all[i] = map[string]string{}
		for name, place := range given.add(step) {
			all[i][name] = step.Values[place]
		}
		for _, pair := range step.Cookies {
			name, _, _ := strings.Cut(pair, "=")
			browser.Jar(all[i]).Keep([]*http.Cookie{{Name: name, Path: "/", Raw: pair}}, "/", time.Time{})
		}
	}
	return all
}
