package draft

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Statement is one that a refused request has sent.
type Statement struct {
	Table  string   // the first that it names
	SQL    string   // with parameters such as $1, and with names in double quotes
	Params []*Value // nil for NULL

	FoundNothing, LacksParent bool // it has ended without a row; it has violated a foreign key
}

// Value is one that a statement has. The zero value is one that the proxy has not kept.
type Value struct {
	Text  string
	Known bool
	// Decode reads a binary value, whose text depends on its column. It is nil for a text.
	Decode func(Column) Value
}

// Sought drafts the last row that some statements have looked for or referred to in vain, or that had nothing left.
func Sought(ctx context.Context, db Database, r store.Refused, statements []Statement) store.Draft {
	var created []string // the request adds rows to these tables itself
	for i, s := range slices.Backward(statements) {
		if s.Table == "" || slices.Contains(created, s.Table) {
			continue
		}
		d := drafter{db: db, request: r}
		switch columns := d.columns(ctx, s.Table); {
		case s.LacksParent:
			d.addParents(ctx, columns, insertedValues(s), statements[:i])
		case insertion.MatchString(s.SQL):
			created = append(created, s.Table)
		default:
			if s.FoundNothing && looksUp.MatchString(s.SQL) {
				d.addSought(ctx, columns, soughtValues(s))
			}
			if len(d.draft.Statements) == 0 {
				d.fill(ctx, columns)
			}
		}
		if d.isUsable() {
			return d.draft
		}
	}
	return store.Draft{}
}

// addSought adds the rows that a statement has looked for: one for each value of a list.
func (d *drafter) addSought(ctx context.Context, columns []Column, sought map[string][]Value) {
	rows := 1
	for _, values := range sought {
		rows = max(rows, len(values))
	}
	for row := range min(rows, mostRows) {
		given := map[string]string{}
		for _, c := range columns {
			if values := sought[strings.ToLower(c.Name)]; len(values) > 0 {
				given[c.Name] = values[min(row, len(values)-1)].literal(c)
			}
		}
		d.add(ctx, columns, given)
	}
}

// addParents adds the rows to which an INSERT has referred, apart from those that earlier statements have inserted.
func (d *drafter) addParents(ctx context.Context, columns []Column, inserted map[string]Value, earlier []Statement) {
	for _, c := range columns {
		isOwn := slices.ContainsFunc(earlier, func(s Statement) bool {
			return insertion.MatchString(s.SQL) && slices.ContainsFunc(d.columns(ctx, s.Table), func(own Column) bool { return own.Table == c.Parent })
		})
		if v, found := inserted[strings.ToLower(c.Name)]; found && c.Parent != "" && !isOwn {
			d.addParent(ctx, c, v.literal(c))
		}
	}
}

const constant = `\$\d+|'(?:[^']|'')*'|-?\d+\b|(?:true|false)\b`

var (
	looksUp    = regexp.MustCompile(`(?i)\b(select|update)\b`)
	where      = regexp.MustCompile(`(?is)\bwhere\b.*`)
	comparison = regexp.MustCompile(`(?i)(\w+|"[^"]+")\s*(?:=\s*(?:cast\s*\()?(` + constant + `)|in\s*\(([^()]+)\)|=\s*any\s*\((\$\d+))`)
	constants  = regexp.MustCompile(`(?i)^\s*(?:cast\s*\()?(` + constant + `)`)
	insertion  = regexp.MustCompile(`(?is)\binsert\s+(?:ignore\s+)?into\s[^(]+\(([^)]*)\)\s*values\s*\((.*)`)
	listed     = regexp.MustCompile(`(?:[^,()']|'[^']*'|\([^()]*\))+`)
)

// soughtValues gives the values that a WHERE clause asks for, by column in lower case.
func soughtValues(s Statement) map[string][]Value {
	values := map[string][]Value{}
	for _, m := range comparison.FindAllStringSubmatch(where.FindString(s.SQL), -1) {
		column := columnName(m[1])
		for _, expression := range listed.FindAllString(m[2]+m[3]+m[4], -1) {
			switch v, found := valueOf(s, expression); {
			case !found:
			case m[4] != "" && v.Known: // an array
				for element := range strings.SplitSeq(strings.Trim(v.Text, "{}"), ",") {
					values[column] = append(values[column], Value{Text: strings.Trim(element, `"`), Known: true})
				}
			default:
				values[column] = append(values[column], v)
			}
		}
	}
	return values
}

// insertedValues gives the values of the first row of an INSERT, by column in lower case.
func insertedValues(s Statement) map[string]Value {
	values := map[string]Value{}
	m := insertion.FindStringSubmatch(s.SQL)
	if m == nil {
		return values
	}
	columns := strings.Split(m[1], ",")
	for i, expression := range listed.FindAllString(m[2], len(columns)) {
		if v, found := valueOf(s, expression); found {
			values[columnName(columns[i])] = v
		}
	}
	return values
}

func columnName(written string) string {
	return strings.ToLower(strings.Trim(strings.TrimSpace(written), `"`))
}

// valueOf reads an expression that is a parameter or a literal.
func valueOf(s Statement, expression string) (_ Value, found bool) {
	m := constants.FindStringSubmatch(expression)
	switch {
	case m == nil:
		return Value{}, false
	case m[1][0] == '\'':
		return Value{Text: strings.ReplaceAll(m[1][1:len(m[1])-1], "''", "'"), Known: true}, true
	case m[1][0] != '$':
		return Value{Text: m[1], Known: true}, true
	}
	switch n, _ := strconv.Atoi(m[1][1:]); {
	case n < 1 || n > len(s.Params):
		return Value{}, true
	case s.Params[n-1] == nil:
		return Value{}, false
	default:
		return *s.Params[n-1], true
	}
}

// literal spells a value for a column.
func (v Value) literal(c Column) string {
	if v.Decode != nil {
		v = v.Decode(c)
	}
	if !v.Known {
		return store.UnknownValue
	}
	return c.literal(v.Text)
}
