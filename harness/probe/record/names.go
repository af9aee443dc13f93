package record

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// Names gives requests the names of their routes, such as POST /invoices/{id}/pay.
type Names struct {
	Base       string   // path that stands before those of Documented
	Documented []string // by an OpenAPI document

	told    map[string]bool // values of earlier answers
	actions actions
}

var (
	version = regexp.MustCompile(`^v\d{1,2}(\.\d)?$`)
	// generated matches a segment that is no word: a number, a UUID, a mail address, or a code such as inv_7.
	generated = regexp.MustCompile(`^\d+$|\d.*\d|[_-]\d|@|%40`)
)

// of prefers the documented route with the fewest parameters. Without one, a segment is a parameter if it is generated,
// or if an answer has given it as the name of something.
func (n *Names) of(r Request) string { return n.withData(r, nil) }

// withData takes some words of the path as parameters too.
func (n *Names) withData(r Request, data []string) string {
	segments, best := r.segments(), ""
	for _, route := range n.Documented {
		fits := matches(route, "", r.Method, segments) || matches(route, n.Base, r.Method, segments)
		if fits && (best == "" || strings.Count(route, "{") < strings.Count(best, "{")) {
			best = route
		}
	}
	if best != "" {
		return best
	}
	for i, s := range segments {
		if !version.MatchString(s) && (generated.MatchString(s) || i > 1 && (n.told[s] || slices.Contains(data, s))) {
			segments[i] = "{id}"
		}
	}
	return r.Method + " /" + strings.TrimPrefix(strings.Join(segments, "/"), "/") + n.actions.of(r)
}

func matches(route, base, method string, segments []string) bool {
	verb, path, _ := strings.Cut(route, " ")
	return verb == method && slices.EqualFunc(Request{Path: base + path}.segments(), segments, func(pattern, s string) bool {
		return pattern == s || strings.Contains(pattern, "{")
	})
}

var namesSomething = regexp.MustCompile(`(?i)(id|slug|code|key|token|ref|reference|handle|username|sku)$`)

func (n *Names) learn(req Request, a answer) {
	const mostValues = 100_000
	if n.told == nil {
		n.told, n.actions = map[string]bool{}, actions{}
	}
	n.actions.learn(req, a)
	for member, value := range serial.Values(a.body, nil) {
		if namesSomething.MatchString(member) && len(n.told) < mostValues {
			n.told[value] = true
		}
	}
}
