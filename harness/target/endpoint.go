package target

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
)

// Request is the request under test. Path and body may contain placeholders; see bodyFields.
type Request struct {
	Method  string            `yaml:"method"` // default POST
	Path    string            `yaml:"path"`
	Headers map[string]string `yaml:"headers"` // default Content-Type: application/json
	Body    Body              `yaml:"body"`

	Form  map[string]string `yaml:"form"`  // fields of a form, instead of body
	Files map[string]string `yaml:"files"` // paths of the files that the form uploads, by field; it is then sent as multipart
}

// Endpoint is one of several endpoints of a target.
type Endpoint struct {
	Method      string            `yaml:"method"` // default POST
	Path        string            `yaml:"path"`
	Headers     map[string]string `yaml:"headers"` // default Content-Type: application/json
	Body        Body              `yaml:"body"`
	OtherBody   Body              `yaml:"other_body"`   // body of a different request under the same key
	RefusedBody Body              `yaml:"refused_body"` // body of a valid request whose action is refused with 4xx
	FailingBody Body              `yaml:"failing_body"` // body of a request whose action fails with 5xx
	SlowBody    Body              `yaml:"slow_body"`    // body of a request that takes long enough to meet its duplicates in flight
	FreeField   string            `yaml:"free_field"`   // member of the JSON body that may hold any value, to test which values count as equal

	Form  map[string]string `yaml:"form"`  // fields of a form, instead of body
	Files map[string]string `yaml:"files"` // paths of the files that the form uploads, by field; it is then sent as multipart

	OtherRequests []OtherRequest `yaml:"other_requests"` // requests that differ elsewhere than in their body, under the same key

	Scope     string   `yaml:"scope"`      // name of the endpoint in evidence rows; default: method and path
	Effect    Effect   `yaml:"effect"`     // what one execution leaves behind; default: one row
	Actions   []string `yaml:"actions"`    // values of the column action in audit rows of this endpoint; default: any
	TTL       string   `yaml:"ttl"`        // how long its keys are kept; default 24h
	FailsOpen bool     `yaml:"fails_open"` // while the keys cannot be read, requests are executed without protection
	NoReplay  bool     `yaml:"no_replay"`  // a repeated request is executed again
	NoKey     bool     `yaml:"no_key"`     // the endpoint ignores keys
	Gated     bool     `yaml:"gated"`      // the flag new_orders_disabled closes the endpoint

	Key      *Key            `yaml:"key"`      // default: that of the file
	Contract *Contract       `yaml:"contract"` // default: that of the file
	Webhook  *webhook.Signer `yaml:"webhook"`  // default: that of the file
	Setup    []SetupStep     `yaml:"setup"`    // replaces the file's requests with the same for, and those that save the same names

	name   string
	setup  string   // see Sender
	known  []string // placeholders
	loaded time.Time
	path   template
	bodies map[Kind]template

	ownIdentity bool // no key is added that would tell its requests apart
}

// Effect is what one execution leaves behind.
type Effect struct {
	Rows   int  `yaml:"rows"`   // rows of evidence.executions
	Charge bool `yaml:"charge"` // a charge at the payment provider
	None   bool `yaml:"none"`   // nothing that is counted
}

// Kind is what a request asks for.
type Kind string

// The kinds of requests.
const (
	Usual   Kind = "usual"   // succeeds under a fresh key
	Other   Kind = "other"   // a different request, which succeeds under a fresh key too
	Refused Kind = "refused" // refused with 4xx
	Failing Kind = "failing" // fails with 5xx
	Slow    Kind = "slow"    // succeeds, and takes a while
)

// fileEndpoints are the endpoints of the file by name. A target with one endpoint declares it by request and the bodies beside it.
func (t Target) fileEndpoints() map[string]Endpoint {
	if len(t.Endpoints) > 0 {
		return t.Endpoints
	}
	scope := ""
	if t.Consumes() {
		scope = "queue " + t.Message.Queue
	}
	return map[string]Endpoint{contract.ServiceRoute: {
		Scope:  scope,
		Method: t.Request.Method, Path: t.Request.Path, Headers: t.Request.Headers, Body: t.Request.Body, Form: t.Request.Form,
		OtherBody: t.OtherBody, OtherRequests: t.OtherRequests, RefusedBody: t.RefusedBody, FailingBody: t.FailingBody, SlowBody: t.SlowBody,
	}}
}

// ExecutionsPerRequest is the number of executions that a source of evidence shows for one request to the endpoint. If no endpoint is stated to charge, all do.
func (t Target) ExecutionsPerRequest(source string, e *Endpoint) int {
	charges := slices.ContainsFunc(t.endpoints, func(e Endpoint) bool { return e.Effect.Charge })
	switch {
	case source != SourceProvider:
		return e.Effect.Rows
	case e.Effect.Charge, !charges:
		return 1
	}
	return 0
}

// jsonNumber is the value of a member of a JSON object.
var jsonNumber = regexp.MustCompile(`(":\s*)(\d{1,9})(\s*[,}])`)

// WithOtherBodies gives a different request to each endpoint that has none: its usual body with another number. A body without a number gets none.
func (t Target) WithOtherBodies() Target {
	t.endpoints = slices.Clone(t.endpoints)
	for i := range t.endpoints {
		e := &t.endpoints[i]
		if e.Has(Other) || !t.ClientsChooseKeys() || e.Body.form != nil {
			continue
		}
		usual, other := slices.Clone(e.bodies[Usual]), slices.Clone(e.bodies[Usual])
		for at, p := range usual {
			if p.field == "number" && p.span > 1 { // each body gets one half of the numbers
				usual[at].span = p.span / 2
				other[at].low, other[at].span = p.low+p.span/2, p.span-p.span/2
			} else if m := jsonNumber.FindStringSubmatchIndex(p.text); m != nil {
				n, _ := strconv.Atoi(p.text[m[4]:m[5]]) // digits
				other[at].text = p.text[:m[4]] + strconv.Itoa(n+1) + p.text[m[5]:]
			} else {
				continue
			}
			e.bodies = maps.Clone(e.bodies)
			e.bodies[Usual], e.bodies[Other] = usual, other
			break
		}
	}
	return t
}

// AllEndpoints are the endpoints in the order of their names.
func (t Target) AllEndpoints() []Endpoint { return t.endpoints }

// Endpoint finds an endpoint by its name; "target" is the main one. If there is only one endpoint, every name finds it, so that scenarios for other
// targets work too.
func (t *Target) Endpoint(name string) (e *Endpoint, found bool) {
	for i := range t.endpoints {
		if t.endpoints[i].name == name || len(t.endpoints) == 1 {
			return &t.endpoints[i], true
		}
	}
	if name != contract.ServiceRoute {
		return nil, false
	}
	for i := range t.endpoints {
		if t.endpoints[i].name == t.Main {
			return &t.endpoints[i], true
		}
	}
	return &t.endpoints[0], true
}

// Name is the name of the endpoint in scenarios.
func (e *Endpoint) Name() string { return e.name }

// Sender is the user of a key at this endpoint.
func (e *Endpoint) Sender(key string, user int64) Sender { return Sender{key, user, e.setup} }

// IsProtected reports whether the endpoint promises to execute a repeated request only once.
func (e *Endpoint) IsProtected() bool { return !e.NoKey && !e.NoReplay }

// IsRead reports whether the endpoint is declared to do no work.
func (e *Endpoint) IsRead() bool { return e.NoKey && e.Effect.None }

// Has says whether the endpoint has a request of a kind.
func (e *Endpoint) Has(kind Kind) bool { return e.bodies[kind] != nil || kind == Usual }

// HasObjectBody says whether the usual body is a JSON object.
func (e Endpoint) HasObjectBody() bool {
	return isObject(e.Render(Usual, Values{Key: strings.Repeat("0", 36), Position: "1"}).Body)
}

// UsesPosition reports whether each request uses up a position of its user.
func (e *Endpoint) UsesPosition() bool { return e.path.uses("position") }

// manyNumbers is from how many numbers on a placeholder stands for something unique, such as a seat, and not for an amount.
const manyNumbers = 1_000_000

// UsesUnique says whether the requests of a kind differ for each key.
func (e *Endpoint) UsesUnique(kind Kind) bool {
	for _, value := range e.Headers {
		if t, _ := parseTemplate(value, e.known); t.uses("unique") { // validate has parsed it before
			return true
		}
	}
	return e.ownIdentity || slices.ContainsFunc(slices.Concat(e.bodies[kind], e.path), part.isUnique)
}

func (p part) isUnique() bool {
	return p.field == "unique" || p.field == "key" || p.field == "number" && p.span >= manyNumbers
}

// FilledRequest is a request with all placeholders replaced.
type FilledRequest struct {
	Path  string
	Body  []byte
	Token string // value of {{unique}}; "" if the request does not contain it
}

// Render fills in the request of a kind. Key.Place then puts the key into it, if it is not sent in a header.
func (e *Endpoint) Render(kind Kind, v Values) FilledRequest {
	body := e.bodies[kind]
	v.loaded = e.loaded
	r := FilledRequest{Path: e.Path, Body: body.fill(make([]byte, 0, 96), v)}
	if len(e.path) > 1 || len(e.path) == 1 && e.path[0].field != "" {
		r.Path = string(e.path.fill(nil, v))
	}
	if body.uses("unique") || e.path.uses("unique") || e.ownIdentity { // then setup may have sent it
		r.Token = Token(cmp.Or(v.Seed, v.Key))
	}
	return r
}

// Sent is a request as it is sent under a key: with the key in its place, and with all headers. "" leaves the key out.
func (t Target) Sent(e *Endpoint, kind Kind, key string, v Values, user map[string]string) (FilledRequest, http.Header) {
	key, v = t.asGiven(key, v)
	r, headers, value := e.Render(kind, v), e.RequestHeaders(user), t.Key.HeaderValue(key)
	for name, value := range e.FilledHeaders(user, v) {
		headers.Set(name, value)
	}
	if key == "" {
		headers.Del(t.Key.Header)
		r.Path, r.Body, _ = t.Key.Place(r.Path, r.Body, nil)
		return r, headers
	}
	r.Path, r.Body, _ = t.Key.Place(r.Path, r.Body, []string{value}) // validate has refused requests without a place for it
	if t.Key.In == KeyInHeader {
		headers.Set(t.Key.Header, value)
	}
	return r, headers
}

// UsesClock reports whether requests contain the time of the run, so that the seed alone does not reproduce them.
func (t Target) UsesClock() bool { return t.requestsUse("timestamp") }

// UsesChoices reports whether a request has {{choice}}.
func UsesChoices(t Target) bool { return t.requestsUse("choice") }

func (t Target) requestsUse(placeholder string) bool {
	for _, e := range t.endpoints {
		for _, body := range e.bodies {
			if body.uses(placeholder) || e.path.uses(placeholder) {
				return true
			}
		}
	}
	return false
}

// route describes the endpoint for the contract.
func (e *Endpoint) route() contract.Route {
	method, pattern, _ := strings.Cut(e.Scope, " ")
	r := contract.Route{
		ID: e.name, Method: method, Pattern: pattern, Tier: contract.TierClosed, TTL: 24 * time.Hour, Replays: !e.NoReplay, Gated: e.Gated,
		Evidence: contract.Evidence{Orders: e.Effect.Rows, Charge: e.Effect.Charge}, Actions: e.Actions,
	}
	if e.FailsOpen {
		r.Tier = contract.TierOpen
	}
	if ttl, err := time.ParseDuration(e.TTL); err == nil {
		r.TTL = ttl
	}
	if e.NoKey {
		r.Tier, r.TTL, r.Replays = contract.TierNone, 0, false
	}
	return r
}
