package record

import (
	"bytes"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/provider/browser"
)

// A session in the memory of a server is in no recorded state. This file finds the requests that make a new one.

// Session lists the requests from which a request has its credentials, in their order. It is nil if there are none.
type Session []SessionStep

// SessionStep is one of them, with what later ones use of its answer.
type SessionStep struct {
	Request
	Route   string
	Cookies []string          // each as name=value
	Values  map[string]string // by their places in the answer, as setup[].save names them
	Makes   bool              // what an operation needs, and no session
}

const (
	mostExchanges    = 20_000  // that are remembered
	largestStep      = 8 << 10 // bytes of the body of one of them, and of a value
	mostSessionSteps = 12
	shortestValue    = 8 // that is no coincidence
)

// exchange is a request that has succeeded.
type exchange struct {
	Request
	route  string
	number int
	uses   []origin
	needs  map[string]origin // the ids in its request, by Value.key
}

// origin is the answer that first had a value. A cookie has no place.
type origin struct {
	*exchange
	place, value string
}

type sessions struct {
	heard   int
	all     []*exchange
	origins map[string]origin   // by value
	ids     map[string]origin   // by Value.key; see noteIDs
	told    map[string][]origin // the first answers that have given a text as an id of any kind
}

// note returns nil for a request that has not succeeded.
func (s *sessions) note(route string, req Request, a answer) *exchange {
	if !a.succeeded() {
		return nil
	}
	s.heard++
	e := &exchange{Request: req, route: route, number: s.heard, uses: s.usedBy(req), needs: s.neededBy(req)}
	if len(s.all) == mostExchanges || len(req.Body) > largestStep {
		return e
	}
	if s.origins == nil {
		s.origins, s.ids = map[string]origin{}, map[string]origin{}
	}
	s.all = append(s.all, e)
	s.noteIDs(e, a)
	give := func(place, value string) {
		_, known := s.origins[value]
		fits := place == "" || len(value) >= shortestValue && len(value) <= largestStep && !bytes.Contains(req.Body, []byte(value))
		if fits && !known && len(s.origins) < mostHeard {
			s.origins[value] = origin{e, place, value}
		}
	}
	for _, c := range (&http.Response{Header: a.header}).Cookies() {
		pair, _, _ := strings.Cut(c.Raw, ";")
		give("", strings.TrimSpace(pair))
		decoded, _ := url.PathUnescape(c.Value)
		give("cookie "+c.Name, decoded)
	}
	values := a.values()
	for _, place := range slices.Sorted(maps.Keys(values)) {
		give(place, values[place])
	}
	return e
}

// values are those of an answer that may be credentials, by their places.
func (a answer) values() map[string]string {
	values := serial.Values(a.body, nil)
	delete(values, "") // it is no JSON
	if strings.HasPrefix(a.header.Get("Content-Type"), "text/html") {
		for selector, value := range browser.HiddenValues(a.body) {
			values["html "+selector] = value
		}
	}
	for name := range a.header {
		if ofSession.MatchString(name) {
			values["header "+name] = a.header.Get(name)
		}
	}
	return values
}

// ofSession matches the names of values that a session may give. Ids stay as they are, since the state has their rows.
var ofSession = regexp.MustCompile(`(?i)auth([^o]|oriz|$)|token|[cx]srf|session|nonce|api[-_]?key|\bsid$`)

// usedBy lists the origins of the cookies and tokens of a request.
func (s *sessions) usedBy(req Request) (uses []origin) {
	use := func(name string, values ...string) {
		for _, value := range values {
			o, known := s.origins[strings.TrimSpace(value)]
			if known && (o.place == "" || strings.HasPrefix(o.place, "html ") || ofSession.MatchString(name)) {
				uses = append(uses, o)
			}
		}
	}
	use("", strings.Split(req.Header.Get("Cookie"), ";")...)
	for name, values := range req.Header {
		_, afterScheme, _ := strings.Cut(values[0], " ")
		use(name, values[0], afterScheme)
	}
	fields := req.fields(request.Query, request.Body)
	if req.read().Format() == request.Opaque { // a page may send a bare token, or a form as text/plain
		use("", string(req.Body))
		fields = append(fields, request.BodyFields(req.Body)...)
	}
	for _, f := range fields {
		use(f.Name, f.Value, f.Whole())
	}
	return uses
}

// comesFrom reports whether a browser has sent a request from a page.
func (e *exchange) comesFrom(page *exchange) bool {
	from, err := url.Parse(e.Header.Get("Referer"))
	return err == nil && from.Host != "" && page.Method == http.MethodGet && page.Path == from.RequestURI()
}

var hasPassword = regexp.MustCompile(`(?i)passw`)

// of follows the credentials of a request back to their origins. It adds the writes of the same session whose work
// the recorded state lacks: those that change no store, and a log-in that keeps its cookie. It also adds the page of a
// form, which may put into the session what it has shown.
func (s *sessions) of(last *exchange, changesStores func(route string) bool) (session Session) {
	steps := map[*exchange]*SessionStep{}
	var add func(e *exchange)
	add = func(e *exchange) {
		if steps[e] != nil {
			return
		}
		steps[e] = &SessionStep{Request: e.Request, Route: e.route, Values: map[string]string{}}
		for _, o := range e.uses {
			add(o.exchange)
			if from := steps[o.exchange]; o.place != "" {
				from.Values[o.place] = o.value
			} else if !slices.Contains(from.Cookies, o.value) {
				from.Cookies = append(from.Cookies, o.value)
			}
		}
	}
	add(last)
	var page *exchange
	for _, e := range s.all {
		inSession := slices.ContainsFunc(e.uses, func(o origin) bool { return o.place == "" && slices.Contains(last.uses, o) })
		isEarlierWrite := e.number < last.number && e.route != last.route && slices.Contains(changing, e.Method)
		if inSession && isEarlierWrite && len(steps) <= mostSessionSteps && (!changesStores(e.route) || hasPassword.Match(e.Body)) {
			add(e)
		}
		if inSession && e.number < last.number && last.comesFrom(e) && !changesStores(e.route) {
			page = e
		}
	}
	if page != nil {
		add(page)
	}
	delete(steps, last)
	if len(steps) > 2*mostSessionSteps {
		return nil
	}
	for _, e := range slices.SortedFunc(maps.Keys(steps), func(a, b *exchange) int { return a.number - b.number }) {
		session = append(session, *steps[e])
	}
	return session
}
