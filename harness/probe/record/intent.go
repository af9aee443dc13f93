package record

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// intent is what a request says about the operation that it wants, beside its method and path. It gives names, and can
// only add tests: requests with one intent are still compared by what they do.
type intent struct {
	procedure string   // as a protocol names it, such as the GraphQL mutation refund; "" for none
	onlyReads bool     // it is a GraphQL query
	selectors []string // values that often choose the code, such as paid in {"type": "paid"}; sorted
}

func (i intent) String() string {
	return strings.TrimSpace(i.procedure + " " + strings.Join(i.selectors, " "))
}

var (
	selectorField = regexp.MustCompile(`(?i)^_*(?:(?:event|message|notification|detail)?[_-]?type|event(?:_?name)?|topic|kind|` +
		`action|intent|op|operation(?:Name)?|command|cmd|method|do|commit|submit)$`)
	selectorHeader = regexp.MustCompile(`(?i)(?:action|-event(?:-type|-key|-name)?|-topic|-method-override|amz-target)$`)
	selectorValue  = regexp.MustCompile(`^[A-Za-z][\w./:-]{0,79}$`)
	// serverAction matches the id of a React server action, in its header or in the name of a hidden input.
	serverAction = regexp.MustCompile(`^(?:\$ACTION_ID_)?([0-9a-f]{8})[0-9a-f]{32,}$`)
	// formAction matches the named action of a SvelteKit form, as in /cart?/add.
	formAction = regexp.MustCompile(`\?(?:.*&)?/(\w+)`)
)

func (r Request) intent() intent {
	if !r.writes() {
		return intent{}
	}
	fields := r.fields(request.Query, request.Body)
	if r.Header.Get("Content-Type") == "application/graphql" {
		fields = append(fields, request.Field{Name: "query", Key: "query", Value: string(r.Body)})
	}
	called, onlyReads := procedures(fields)
	if m := formAction.FindStringSubmatch(r.Path); m != nil {
		called = append(called, m[1])
	}
	selectors := slices.DeleteFunc(selectorsOf(r.Header, fields), func(s string) bool {
		return slices.ContainsFunc(called, func(name string) bool { return strings.EqualFold(name, s) })
	})
	return intent{strings.Join(setOf(called), "+"), onlyReads, setOf(selectors)}
}

// procedures lists what a request of GraphQL or JSON-RPC calls. A batch calls several.
func procedures(fields []request.Field) (called []string, onlyReads bool) {
	values := map[string]string{}
	for _, f := range fields {
		values[f.Name] = f.Value
	}
	writes := false
	for _, f := range fields {
		beside := func(key string) string { return values[strings.TrimSuffix(f.Name, f.Key)+key] }
		isStoredQuery := f.Key == "operationName" && beside("query") == ""
		switch {
		case f.Key == "query":
			roots, mutates := rootFields(f.Value, beside("operationName"))
			called = append(called, roots...)
			writes = writes || mutates
		case (isStoredQuery || f.Key == "method" && beside("jsonrpc") != "") && selectorValue.MatchString(f.Value):
			called = append(called, f.Value)
			writes = true
		}
	}
	return called, len(called) > 0 && !writes
}

// selectorsOf takes the two outermost levels of a body that have a selector. A deeper type describes the data.
func selectorsOf(header http.Header, fields []request.Field) (values []string) {
	isWord := func(value string) bool { return selectorValue.MatchString(value) && !generated.MatchString(value) }
	addAction := func(id string) {
		if m := serverAction.FindStringSubmatch(id); m != nil {
			values = append(values, "action-"+m[1])
		}
	}
	addAction(header.Get("Next-Action"))
	for name := range header {
		value := strings.Trim(header.Get(name), `"`)
		if selectorHeader.MatchString(name) && isWord(value) {
			values = append(values, value)
		}
	}
	byDepth := map[int][]string{}
	for _, f := range fields {
		if strings.HasPrefix(f.Name, "$") {
			addAction(f.Name)
		}
		if selectorField.MatchString(f.Key) && isWord(f.Value) {
			depth := strings.Count(f.Name, ".")
			byDepth[depth] = append(byDepth[depth], f.Value)
		}
	}
	if len(byDepth) == 0 {
		return values
	}
	outermost := slices.Min(slices.Collect(maps.Keys(byDepth)))
	return slices.Concat(values, byDepth[outermost], byDepth[outermost+1])
}
