package record

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// statements are the steps that the servers have sent during one request.
type statements struct {
	all     []string // a set, without the values
	writes  []string // the same for the SQL statements that have changed a row
	lookups []lookup
	keys    map[string][]string // by the form of each Redis command, the patterns of its keys; see effect.KeyPattern
}

// statementLog is a step.Passive that collects them.
type statementLog struct {
	mu      sync.Mutex
	wrote   map[string]bool         // by form; nil before the first request
	values  map[*step.Step][]string // of the steps that have not ended
	lookups []lookup
	keys    map[string][]string
}

// follow leaves out the workers, whose steps belong to earlier requests.
func (l *statementLog) follow(r *store.Route) step.Controller {
	if r.Process < 0 || r.To.Driver.Service {
		return nil
	}
	return l
}

func (l *statementLog) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wrote, l.values, l.lookups = map[string]bool{}, map[*step.Step][]string{}, nil
	l.keys = map[string][]string{}
}

// read returns the statements since begin.
func (l *statementLog) read() (sent statements) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sent.all = slices.Sorted(maps.Keys(l.wrote))
	sent.writes = slices.DeleteFunc(slices.Clone(sent.all), func(form string) bool { return !l.wrote[form] })
	sent.lookups, sent.keys = slices.Clone(l.lookups), maps.Clone(l.keys)
	return sent
}

func (*statementLog) Passive() {}

func (l *statementLog) Decide(ctx context.Context, s *step.Step) wire.Action {
	if s.SQL != "" {
		s.Analyse(ctx)
	}
	values := valuesIn(s)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.values != nil && len(values) > 0 && !s.Setup && len(l.lookups) < mostLookups {
		l.values[s] = values
	}
	return wire.Action{}
}

func (l *statementLog) Ended(s *step.Step, o step.Outcome) {
	const mostForms = 1000
	if s.Setup {
		return
	}
	form := wordsOf(cmp.Or(s.Form, s.Name))
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.wrote != nil && len(l.wrote) < mostForms {
		l.wrote[form] = l.wrote[form] || o.Wrote && s.SQL != ""
	}
	if l.keys != nil && effect.Store(s.Store).HoldsKeys() && len(l.keys[form]) < mostForms {
		l.keys[form] = setOf(slices.Concat(l.keys[form], keysIn(s.Brief)))
	}
	if values := l.values[s]; values != nil {
		l.lookups = append(l.lookups, lookupOf(s, values, o))
		delete(l.values, s)
	}
}

// commandWithKey matches each command in the brief text of a Redis step, such as GET prices:7.
var commandWithKey = regexp.MustCompile(`[A-Z]+ ([^\s;]*[^\s;A-Z][^\s;]*)`)

func keysIn(brief string) (patterns []string) {
	for _, m := range commandWithKey.FindAllStringSubmatch(brief, -1) {
		patterns = append(patterns, effect.KeyPattern(m[1]))
	}
	return patterns
}

var letters = regexp.MustCompile(`[a-z_]+`)

// wordsOf has each word of a statement once, and no value. So an insert of two rows equals an insert of one:
// "INSERT INTO t (a) VALUES ($1), (NULL)" gives "insert into t a values".
func wordsOf(form string) string {
	var words []string
	seen := map[string]bool{"null": true, "default": true, "true": true, "false": true}
	for _, word := range letters.FindAllString(strings.ToLower(form), -1) {
		if !seen[word] {
			seen[word] = true
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}
