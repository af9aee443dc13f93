package target

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// alwaysQueries reads the field always: queries by name, or a list of them, or a single one.
func (t Target) alwaysQueries() (out []evidence.AlwaysQuery, err error) {
	byName := map[string]any{}
	var names []string
	switch always := t.Always.(type) {
	case nil:
	case string:
		names, byName["1"] = []string{"1"}, always
	case []any:
		for i, sql := range always {
			names = append(names, strconv.Itoa(i+1))
			byName[names[i]] = sql
		}
	case map[string]any:
		names, byName = slices.Sorted(maps.Keys(always)), always
	default:
		return nil, errors.New("always: it holds no queries; write them by name, such as {no-negative-balance: SELECT * FROM accounts WHERE balance < 0}")
	}
	for _, name := range names {
		sql, is := byName[name].(string)
		if !is {
			return nil, fmt.Errorf("always.%s: the query is missing; if a query has a comma, put it in quotes", name)
		}
		if err := validateSelect("always."+name, sql); err != nil {
			return nil, err
		}
		out = append(out, evidence.AlwaysQuery{Name: name, SQL: sql})
	}
	return out, nil
}

// AlwaysQueries are the queries that must never return a row.
func (t Target) AlwaysQueries() []evidence.AlwaysQuery {
	queries, _ := t.alwaysQueries() // validate has refused any mistake
	return queries
}

func (t Target) validateAlways() error {
	queries, err := t.alwaysQueries()
	if err == nil && len(queries) > 0 && t.Running() && t.Database.URL == "" {
		return errors.New("always: database.url is missing, where the queries are asked; write one such as postgres://user@127.0.0.1:5432/shop")
	}
	return err
}

var (
	quotedSQL = regexp.MustCompile(`(?s)'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/`)
	selectSQL = regexp.MustCompile(`(?i)^[\s(]*(SELECT|WITH|TABLE|VALUES)\b`)
)

// validateSelect refuses what is not one query. Whether its tables and columns exist, the database tells.
func validateSelect(field, sql string) error {
	bare := strings.TrimRight(quotedSQL.ReplaceAllString(sql, " "), "; \n\t")
	switch {
	case !selectSQL.MatchString(bare):
		return fmt.Errorf("%s: it is no query; write one SELECT", field)
	case strings.Contains(bare, ";"):
		return fmt.Errorf("%s: more than one statement; write one SELECT without a semicolon", field)
	}
	return nil
}
