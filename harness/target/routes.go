package target

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/webhook"
)

// A file may describe several routes, by endpoints or by record. A test then makes one target of each.

// RouteSettings replace the fields of the same names for one recorded route.
type RouteSettings struct {
	Key      *Key            `yaml:"key"`
	Contract *Contract       `yaml:"contract"`
	Webhook  *webhook.Signer `yaml:"webhook"`
}

// listening is the Record of a file with clicks, since all that holds for a recording holds for them. It is never run.
const listening = "--listen"

// Records reports whether the requests are still to be recorded.
func (t Target) Records() bool { return t.Record != "" && t.route == "" }

// RouteNames lists the endpoints that get a verdict each, the main one first. It is nil for a single request, and for
// deliveries of one operation.
func (t Target) RouteNames() []string {
	if len(t.declared) < 2 || t.route != "" || t.Deliveries() != nil {
		return nil
	}
	return t.declared
}

// ForRoute is for the harness itself. It marks the text of a file as that of one route. Wherever the result is saved,
// its paths begin at origin.
func ForRoute(text []byte, route, origin string) []byte {
	return slices.Concat(text, fmt.Appendf(nil, "\n# The route %q of %q\n", route, origin))
}

var routeMark = regexp.MustCompile(`\n# The route ("(?:[^"\\]|\\.)*") of (".*")\n`)

func cutRouteMark(data []byte) (route, origin string, rest []byte) {
	m := routeMark.FindSubmatch(data)
	if m == nil {
		return "", "", data
	}
	route, _ = strconv.Unquote(string(m[1])) // ForRoute has quoted them
	origin, _ = strconv.Unquote(string(m[2]))
	return route, origin, routeMark.ReplaceAll(data, nil)
}

func (e Endpoint) hasSettings() bool {
	return e.Key != nil || e.Contract != nil || e.Webhook != nil || e.Setup != nil
}

// refusesWithoutKey reports whether an endpoint has no key, and still knows a repetition: by a value that is new in each
// of its operations.
func (t Target) refusesWithoutKey(e Endpoint) bool {
	isNew := strings.Contains(e.Path+e.Body.Text, "{{unique}}") || len(t.Steps(SetupForKey)) > 0
	return e.NoKey && !e.IsRead() && isNew && !e.hasSettings() && t.Contract.Replay.Does == "refuses"
}

// narrow makes a decoded file the target of one route; "" is the main one. That one keeps the endpoints which it can
// send with its settings, for the scenarios that use several.
func (t *Target) narrow(route, origin string) error {
	t.route, t.origin, t.declared = route, origin, slices.Sorted(maps.Keys(t.Endpoints))
	if at := slices.Index(t.declared, t.Main); at > 0 {
		t.declared = slices.Insert(slices.Delete(t.declared, at, at+1), 0, t.Main)
	}
	if t.Listen {
		if route == "" && (t.Record != "" || t.Running() || t.hasOwnRequests()) {
			return errors.New("listen: your clicks are the requests; leave out record, request, endpoints, message, setup and url")
		}
		t.Record = listening
	}
	settings := t.Routes[route]
	switch {
	case t.Record == "" && len(t.Routes) > 0:
		return errors.New("routes: it is for recorded routes; write these settings under endpoints")
	case t.Records() && t.hasOwnRequests():
		return errors.New("record: its command sends the requests; leave out request, endpoints, message and setup")
	case t.Record != "" && t.Running():
		return errors.New("record: it needs stores of the test's own; write start instead of url")
	case t.Records():
		t.Request.Path, t.KeyName, t.Key = "/", t.Key.Name+t.Key.Header, Key{}
	case t.Record != "": // the recorded state has their rows
		t.Data, t.Reset, t.Seed = nil, Reset{}, Command{}
	case len(t.declared) > 0:
		if route == "" {
			route = t.declared[0]
		}
		e, found := t.Endpoints[route]
		if !found {
			return fmt.Errorf("endpoints: there is no %q; there are: %s", route, strings.Join(t.declared, ", "))
		}
		t.Endpoints = maps.Clone(t.Endpoints)
		if isAlone := len(t.declared) == 1 || route != t.declared[0]; isAlone && t.refusesWithoutKey(e) {
			e.NoKey, e.Key = false, &Key{In: KeyInNone}
			t.Endpoints[route] = e
		}
		settings = RouteSettings{e.Key, e.Contract, e.Webhook}
		maps.DeleteFunc(t.Endpoints, func(name string, other Endpoint) bool {
			return name != route && (route != t.declared[0] || e.hasSettings() || other.hasSettings())
		})
		if route != t.declared[0] {
			t.Main, t.AnyOrder = route, false
		}
		t.Setup = e.withShared(t.Setup)
	}
	t.take(settings)
	return nil
}

func (t Target) hasOwnRequests() bool {
	return t.Request.Path != "" || len(t.Endpoints)+len(t.Setup) > 0 || t.Message.Queue != ""
}

func (t *Target) take(s RouteSettings) {
	if s.Key != nil {
		t.Key = *s.Key
	}
	if s.Contract != nil {
		t.Contract = *s.Contract
	}
	if s.Webhook != nil {
		t.Webhook = *s.Webhook
	}
}

// validateRoutes parses the endpoints that a whole file has left out.
func (t Target) validateRoutes(name string, data []byte) error {
	for _, route := range t.declared {
		if _, kept := t.Endpoints[route]; !kept && t.route == "" {
			if _, err := Parse(name, ForRoute(data, route, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// withShared returns the setup of an endpoint, given that of its file. A log-in of the file stays beside its own steps.
func (e Endpoint) withShared(file []SetupStep) []SetupStep {
	if e.Setup == nil {
		return file
	}
	isReplaced := func(s SetupStep) bool {
		return len(e.Setup) == 0 || s.scope() == SetupForKey || slices.ContainsFunc(e.Setup, func(own SetupStep) bool {
			savesToo := func(name string) bool { return own.Save[name] != "" }
			return own.scope() == s.scope() || slices.ContainsFunc(slices.Collect(maps.Keys(s.Save)), savesToo)
		})
	}
	return append(slices.DeleteFunc(slices.Clone(file), isReplaced), e.Setup...)
}
