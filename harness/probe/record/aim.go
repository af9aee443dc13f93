package record

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Aim lists the ways to send a request at the resource of another one, from the state of that one: with its ids, and with
// the credentials that were in use then. It returns nil if nothing can bring the work of the two to one row.
func (k *Kept) Aim(at *Kept) (ways []Request) {
	aimed, shares, sameRow := k.Request, false, false
	isNamed := false // the request says which row it means
	for _, table := range slices.Sorted(maps.Keys(k.oldRows())) {
		own, theirs := k.oldRows()[table], at.oldRows()[table]
		if shares = shares || len(theirs) > 0; len(theirs) > 0 {
			isNamed = isNamed || len(k.fieldsWithID(own[0])) > 0
			aimed = aimed.replacing(own[0], theirs[0])
			sameRow = sameRow || slices.ContainsFunc(own, func(id string) bool { return slices.Contains(theirs, id) })
		}
	}
	segments, others := aimed.segments(), at.segments()
	own, theirs := Request{Path: routePath(k.Route)}.segments(), Request{Path: routePath(at.Route)}.segments()
	if len(own) == len(segments) && len(theirs) == len(others) {
		for i := 1; i < min(len(own), len(theirs)) && (own[i] == theirs[i] || isParameter(own[i]) && isParameter(theirs[i])); i++ {
			if isParameter(own[i]) {
				aimed.Path, shares, sameRow = replaceSegment(aimed.Path, i, others[i]), true, true
				isNamed = true
			}
		}
	}
	if !shares || at.Route != k.Route && matches(at.Route, "", k.Method, aimed.segments()) && !matches(k.Route, "", k.Method, aimed.segments()) {
		return nil // an id that is also a name in the path has led to the other route
	}
	for _, f := range at.fields(request.Body) {
		if namesRow.MatchString(f.Name) {
			aimed = aimed.with(f, f.Value)
		}
	}
	if len(k.credentials()) == 0 {
		if !sameRow && aimed.Path == k.Path && string(aimed.Body) == string(k.Body) {
			return nil
		}
		return []Request{aimed}
	}
	senders := at.Senders
	if !isNamed && aimed.asksSame(k.Request) { // only the user of the other request can lead it to that row
		senders = senders[:min(len(senders), 1)]
	}
	for _, credentials := range slices.Concat(senders, []http.Header{k.credentials()}) {
		ways = append(ways, aimed.sentWith(credentials))
	}
	return ways
}

var namesRow = regexp.MustCompile(`_id$|[a-z]Id$`)

func routePath(route string) string { return route[strings.Index(route, " ")+1:] }

func isParameter(segment string) bool { return strings.HasPrefix(segment, "{") }

// oldRows has the ids of the rows that the work of a request has updated or deleted, by table.
func (k *Kept) oldRows() map[string][]string {
	rows := map[string][]string{}
	for _, c := range k.Changes {
		if c.Old != nil && !c.Expires && !slices.Contains(k.visited, rowOf(c)) {
			rows[c.TableName()] = append(rows[c.TableName()], idOf(c))
		}
	}
	return rows
}

// visitedRows are those of which some changes have only moved times to the present, such as that of the last visit.
func visitedRows(changes []effect.Change) (rows [][2]string) {
	for _, c := range changes {
		if notesTime(c) {
			rows = append(rows, rowOf(c))
		}
	}
	return rows
}

func rowOf(c effect.Change) [2]string { return [2]string{c.TableName(), c.Row} }

func idOf(c effect.Change) string {
	if id := delta.Read([]byte(c.Row)); id.IsText() {
		return id.Text()
	}
	return c.Row
}

// replacing returns the request with another id in place of an old one.
func (r Request) replacing(old, id string) Request {
	for _, f := range r.fieldsWithID(old) {
		r = r.with(f, id)
	}
	return r
}

// fieldsWithID looks in the path, and in the fields of the body that name a row.
func (r Request) fieldsWithID(id string) (fields []request.Field) {
	for _, f := range r.fields(request.Path, request.Body) {
		isID := f.In == request.Path || namesRow.MatchString(f.Name) || len(id) >= shortestValue
		if isID && f.Value == id && id != "" {
			fields = append(fields, f)
		}
	}
	return fields
}

func replaceSegment(path string, n int, value string) string {
	path, query, hasQuery := strings.Cut(path, "?")
	segments := strings.Split(path, "/")
	if segments[n] = value; hasQuery {
		return strings.Join(segments, "/") + "?" + query
	}
	return strings.Join(segments, "/")
}
