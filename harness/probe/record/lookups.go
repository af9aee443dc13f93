package record

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// A word may be data, as the user in POST /profiles/soh/follow is. Tests draw such words anew in each run, so no name
// may have them. This file finds them by the values with which the service asks its stores.

// lookup is a statement or a command with its values.
type lookup struct {
	values []string
	writes bool
	found  bool // at least one row
}

var (
	// sqlValue matches a quoted text, and a number that is no placeholder.
	sqlValue = regexp.MustCompile(`'([^']*)'|[\s=(,](\d+)\b`)
	// documentValue matches the text of a member, such as soh in {"name":"soh"}.
	documentValue = regexp.MustCompile(`[:\[,]\s*"([^"]*)"(\s*:)?`)
)

// valuesIn lists the values of a step that works on rows or documents. The step must still be held.
func valuesIn(s *step.Step) (values []string) {
	const mostValues = 100
	if s.Params != nil {
		values = s.Params()
	}
	for _, m := range sqlValue.FindAllStringSubmatch(s.SQL, mostValues) {
		values = append(values, m[1]+m[2])
	}
	if s.Object != "" {
		for _, m := range documentValue.FindAllStringSubmatch(s.Full, mostValues) {
			if m[2] == "" {
				values = append(values, m[1])
			}
		}
	}
	return values[:min(len(values), mostValues)]
}

func lookupOf(s *step.Step, values []string, o step.Outcome) lookup {
	if s.SQL == "" {
		return lookup{values: values, writes: s.Writes, found: !o.None}
	}
	return lookup{values: values, writes: o.Wrote, found: o.Rows > 0}
}

// namesRow reports whether the lookup has asked for a row by a word, and that row exists or is among the changes.
// "UPDATE orders SET state = 'paid'" does not ask for a row by the word paid.
func (l lookup) namesRow(word string, changes []effect.Change) bool {
	quoted := `"` + word + `"`
	wasThere := slices.ContainsFunc(changes, func(c effect.Change) bool { return strings.Contains(string(c.Old), quoted) })
	isThere := slices.ContainsFunc(changes, func(c effect.Change) bool { return strings.Contains(string(c.New), quoted) })
	return slices.Contains(l.values, word) && (wasThere || !l.writes && (l.found || isThere))
}

// firstWords knows the words that the stores had when the recording began. Such a word is the same in each run, and it
// may be a constant of the code, as the role in POST /api/admin/products is.
type firstWords struct {
	state *userdata.State // nil if it could not be saved
	known map[string]bool
}

func (f *firstWords) has(word string) bool {
	if f.known == nil {
		f.known = map[string]bool{}
	}
	if _, asked := f.known[word]; !asked {
		f.known[word] = holdsWord(f.state, word)
	}
	return f.known[word]
}

// holdsWord reports whether a store has or had a word, and not only as a part of a longer one. state may be nil.
func holdsWord(state *userdata.State, word string) bool {
	if state == nil {
		return false
	}
	alone := regexp.MustCompile(`(?:^|[^A-Za-z])` + regexp.QuoteMeta(word) + `(?:[^A-Za-z]|$)`)
	has := func(text string) bool { return strings.Contains(text, word) && alone.MatchString(text) }
	for _, one := range state.Stores {
		for _, layer := range one.State {
			for ; layer != nil; layer = layer.Earlier {
				for _, e := range layer.Changes {
					if has(e.Key) || has(e.Value) {
						return true
					}
				}
			}
		}
	}
	return false
}

// dataOf lists the words of a request's path, query and body by which the service has asked for a row of this recording.
func (r *recorder) dataOf(k *Kept, sent statements) (data []string) {
	if len(sent.lookups) == 0 {
		return nil
	}
	fields, segments := k.fields(request.Query, request.Body), k.segments()
	asked := map[string]bool{}
	for _, f := range fields {
		asked[f.Value] = true
	}
	for word := range asked {
		namesRow := func(l lookup) bool { return l.namesRow(word, k.Changes) }
		if identifier.MatchString(word) && slices.ContainsFunc(sent.lookups, namesRow) {
			data = append(data, word)
		}
	}
	for _, value := range slices.Concat(append(slices.Collect(maps.Values(k.Header)), segments)...) {
		asked[value] = true
	}
	for _, word := range (Request{Path: routePath(k.Route)}).segments() {
		// A lookup by more of the request may have a constant, as in "WHERE post = 7 AND kind = 'like'".
		namesRow := func(l lookup) bool {
			isMore := func(value string) bool {
				return value != word && value != "" && asked[value] && !isCount(value, segments)
			}
			return l.namesRow(word, k.Changes) && !slices.ContainsFunc(l.values, isMore)
		}
		if word != "" && slices.ContainsFunc(sent.lookups, namesRow) && !sent.name(word) {
			data = append(data, word)
		}
	}
	return slices.DeleteFunc(setOf(data), r.firstWords.has)
}

// isCount is true for a small number that the path does not have, such as that of LIMIT 1.
func isCount(value string, segments []string) bool {
	return smallNumber.MatchString(value) && !slices.Contains(segments, value)
}

// name reports whether the statements have a word as a table or a column, as they have users for the word user.
func (s statements) name(word string) bool {
	word = strings.TrimSuffix(strings.ToLower(word), "s")
	return slices.ContainsFunc(s.all, func(form string) bool {
		words := strings.Fields(form)
		return slices.Contains(words, word) || slices.Contains(words, word+"s")
	})
}

// moveByData gives a request the route that has parameters in place of its data, if its path has any.
func (r *recorder) moveByData(c *call, k *Kept) {
	k.data = r.dataOf(k, r.stores.statements())
	name := r.names.withData(c.Request, k.data)
	inPath := common(Request{Path: routePath(k.Route)}.segments(), k.data)
	if name == k.Route || len(inPath) == 0 {
		return
	}
	c.of.hasData = true
	c.of = r.routeNamed(name, c.of.isGET)
	c.of.calls++
	c.asked, c.isEarly, c.clicked.route = c.of.askedBy(c.asked.intent), c.isAmongFirst(), name
	k.literal, k.Route, k.ordinal = k.Route, name, c.of.calls
	if k.heard != nil {
		k.heard.route = name
	}
}

// belongsElsewhere reports whether a path without a success has data in place of the parameters of another route. A
// service that refuses the user asks for no row, so the state before that request must show the data.
func (r *recorder) belongsElsewhere(of *route) bool {
	if len(of.shapes) > 0 {
		return false
	}
	if of.hasData {
		return true
	}
	method, path, _ := strings.Cut(of.Name, " ")
	segments := Request{Path: path}.segments()
	return slices.ContainsFunc(slices.Concat(r.Kept, r.Quiet), func(k *Kept) bool {
		if k.literal == "" || !matches(k.Route, "", method, segments) {
			return false
		}
		data := without(setOf(segments), setOf(Request{Path: routePath(k.Route)}.segments()))
		isCode := func(word string) bool { return r.firstWords.has(word) || !holdsWord(of.refusedAt, word) }
		return len(data) > 0 && !slices.ContainsFunc(data, isCode)
	})
}
