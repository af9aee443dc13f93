package stripe

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

func listOf(url string, data []any) object {
	return object{"object": "list", "url": url, "has_more": false, "data": append([]any{}, data...)}
}

// page lists the objects that fit, newest first, from the one behind the id after.
func (a *Account) page(r resource, p object, after string, fits func(object) bool) object {
	limit, more := min(cmp.Or(p.number("limit"), 10), 100), false
	var data []any
	for _, o := range slices.Backward(a.listed[r.name]) {
		if after != "" {
			if o.id() == after {
				after = ""
			}
		} else if o["deleted"] != true && fits(o) {
			if more = int64(len(data)) >= limit; more {
				break
			}
			data = append(data, o)
		}
	}
	list := listOf(r.path, data)
	list["has_more"] = more
	return list
}

// list takes each parameter as a condition; see passes.
func (a *Account) list(r resource, p object) object {
	if r == prices {
		a.adoptLookupKeys(p.list("lookup_keys"))
	}
	filters := maps.Clone(p)
	for _, name := range []string{"limit", "starting_after", "ending_before", "expand"} {
		delete(filters, name)
	}
	return a.page(r, p, p.text("starting_after"), func(o object) bool {
		if r == subscriptions && p["status"] == nil && o["status"] == canceled {
			return false
		}
		for name, wanted := range filters {
			if !passes(o, name, wanted) {
				return false
			}
		}
		return true
	})
}

func holds(member any, operator, value string) bool {
	text := "null"
	if member != nil {
		text = strings.ToLower(fmt.Sprint(member))
	}
	n, isNumber := member.(int64)
	bound, err := strconv.ParseInt(value, 10, 64)
	switch {
	case operator == ":":
		return text == strings.ToLower(value)
	case operator == "~":
		return member != nil && strings.Contains(text, strings.ToLower(value))
	case !isNumber || err != nil:
		return false
	}
	return n < bound && operator[0] == '<' || n > bound && operator[0] == '>' || n == bound && strings.HasSuffix(operator, "=")
}

// clause is one condition of a query (https://docs.stripe.com/search#search-query-language), with what joins it to the next.
var clause = regexp.MustCompile(`^\s*(-?)(\w+)(?:\[['"](.*?)['"]\])?\s*(>=|<=|[:~<>=])\s*` +
	`(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|([\w.-]+))\s*((?i:AND|OR)\s)?`)

var escaped = regexp.MustCompile(`\\(.)`)

func (a *Account) search(r resource, p object) (object, *refusal) {
	query, anyOne := p.text("query"), false
	if query == "" {
		return nil, missing("query")
	}
	var conditions []func(object) bool
	for query != "" {
		m := clause.FindStringSubmatch(query)
		if m == nil {
			return nil, &refusal{Param: "query", Message: "the query cannot be read from here: " + query}
		}
		query, anyOne = query[len(m[0]):], anyOne || strings.EqualFold(strings.TrimSpace(m[8]), "OR")
		negated, name, inner, operator := m[1] != "", m[2], m[3], m[4]
		value := escaped.ReplaceAllString(m[5]+m[6]+m[7], "$1")
		conditions = append(conditions, func(o object) bool {
			member := o[name]
			if inner != "" {
				member = o.inner(name)[inner]
			}
			return holds(member, operator, value) != negated
		})
	}
	result := a.page(r, p, p.text("page"), func(o object) bool {
		return slices.ContainsFunc(conditions, func(fits func(object) bool) bool { return fits(o) == anyOne }) == anyOne
	})
	result["object"], result["url"], result["next_page"] = "search_result", r.path+"/search", nil
	if data := result.list("data"); result["has_more"] == true && len(data) > 0 {
		result["next_page"] = data[len(data)-1].(object).id()
	}
	return result, nil
}

// expand returns a copy of a value in which the ids along a path are objects.
func (a *Account) expand(value any, path []string) any {
	switch value := value.(type) {
	case string:
		if o := a.objects[value]; o != nil {
			return a.expand(o, path)
		}
		if i := slices.IndexFunc(resources, func(r resource) bool { return r.owns(value) }); i >= 0 {
			o, _ := a.find(resources[i], value) // it adopts the id
			return a.expand(o, path)
		}
	case []any:
		list := make([]any, len(value))
		for i := range value {
			list[i] = a.expand(value[i], path)
		}
		return list
	case object:
		if len(path) == 0 {
			return value
		}
		o, name := maps.Clone(value), path[0]
		if name == "line_items" && o["object"] == sessions.name {
			o[name] = listOf(sessions.path+"/"+o.id()+"/line_items", a.details[o.id()].lineItems)
		}
		if o[name] != nil {
			o[name] = a.expand(o[name], path[1:])
		}
		return o
	}
	return value
}
