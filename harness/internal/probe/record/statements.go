package record

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/step"
	"github.com/idemstorm/idemstorm/harness/internal/wire"
)

// statements are the steps that the servers have sent during one request, without their values. Both are sets.
type statements struct {
	all    []string
	writes []string // the SQL statements that have changed a row
}

// statementLog is a step.Passive that collects them.
type statementLog struct {
	mu    sync.Mutex
	wrote map[string]bool // by form; nil before the first request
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
	l.wrote = map[string]bool{}
}

// read returns the statements since begin.
func (l *statementLog) read() (sent statements) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sent.all = slices.Sorted(maps.Keys(l.wrote))
	sent.writes = slices.DeleteFunc(slices.Clone(sent.all), func(form string) bool { return !l.wrote[form] })
	return sent
}

func (*statementLog) Passive() {}

func (*statementLog) Decide(ctx context.Context, s *step.Step) wire.Action {
	if s.SQL != "" {
		s.Analyse(ctx)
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
