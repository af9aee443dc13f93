package stages

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file writes a recorded request as an endpoint, in each way in which it may work again and again.

// writtenEndpoint is an entry of the field endpoints.
type writtenEndpoint struct {
	Request writtenRequest   `yaml:",inline"`
	Scope   string           `yaml:"scope"`
	Key     map[string]any   `yaml:"key,omitempty"`
	Webhook map[string]any   `yaml:"webhook,omitempty"`
	Setup   []map[string]any `yaml:"setup,omitempty"`
	NoKey   bool             `yaml:"no_key,omitempty"`
	Effect  map[string]bool  `yaml:"effect,omitempty"`

	isMarked bool // it has a text of ours
}

const newText = "idemstormnewtext" // stands for a placeholder while a request is described

var isUUID = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)

// isOnlyCopied reports whether the recorded request has put a text into a new row, and has changed no row that had it.
// A text of its own there shows whose work a row is.
func (w requestWriter) isOnlyCopied(text string) (is bool) {
	quoted := []byte(strconv.Quote(text))
	for _, c := range w.kept.Changes {
		if bytes.Contains(c.Old, quoted) && !slices.ContainsFunc(w.kept.Changes, c.IsMadeBy) || c.Leaves() && bytes.Contains(c.New, []byte(text)) {
			return false
		}
		is = is || c.Old == nil && bytes.Contains(c.New, quoted)
	}
	return is
}

// loadWays lists them, the best first. A log-in comes before a recorded token, since only it can be renewed.
func (w requestWriter) loadWays() (ways []writtenEndpoint) {
	k := w.kept
	withNewText := func(p record.Prepared, chosen func(string) bool) (list []record.Prepared) {
		for _, r := range p.WithNewText(func(old string) string {
			switch {
			case !chosen(old):
				return ""
			case isUUID.MatchString(old):
				return newText + "key"
			}
			return newText + old
		}) {
			list = append(list, record.Prepared{Request: r, Steps: p.Steps})
		}
		return list
	}
	anyText := func(string) bool { return true }
	prepared := slices.Concat(withNewText(k.Prepared[0], w.isOnlyCopied), k.Prepared, withNewText(k.Prepared[0], anyText))
	if last := len(k.Prepared) - 1; last > 0 {
		prepared = append(prepared, withNewText(k.Prepared[last], anyText)...)
	}
	logins := []target.SetupFor{""}
	if len(k.Session) > 0 {
		logins = []target.SetupFor{target.SetupForUser, "", target.SetupForKey}
	}
	for _, p := range prepared {
		for _, login := range logins {
			if e, err := w.endpoint(p, login); err == nil { // the route is named if no way is left
				ways = append(ways, e)
			}
		}
	}
	return ways
}

// endpoint repeats the session of the request for each user, for each key, or with "" never.
func (w requestWriter) endpoint(p record.Prepared, login target.SetupFor) (writtenEndpoint, error) {
	var session record.Session
	if login != "" {
		session = w.kept.Session
	}
	fields, err := w.fields(p.Request, slices.Concat(session, p.Steps))
	if err != nil {
		return writtenEndpoint{}, err
	}
	var read struct {
		Request      writtenRequest
		Key, Webhook map[string]any
		Setup        []map[string]any
	}
	err = yaml.Unmarshal([]byte(strings.NewReplacer(newText+"key", "{{key}}", newText, "{{unique}}").Replace(fields)), &read)
	for i := range min(len(session), len(read.Setup)) {
		read.Setup[i]["for"] = login
	}
	delete(read.Key, "value") // that of the recording
	return writtenEndpoint{
		Request: read.Request, Scope: w.kept.Name, Key: read.Key, Webhook: read.Webhook, Setup: read.Setup, isMarked: strings.Contains(fields, newText),
	}, err
}

// loadRoute is a recorded route with its ways.
type loadRoute struct {
	*route
	id   string // its name as an endpoint
	ways []writtenEndpoint
	why  string // why the first of them without a mark has not worked
}

func (r *loadRoute) isRead() bool { return r.state == nil }

func (r *loadRoute) nameOfWay(n int) string { return fmt.Sprint(r.id, "-way-", n) }
