package draft

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Named drafts the rows that a request names, for a database whose statements nobody sees. If they all exist, it fills
// the columns that have nothing left.
func Named(ctx context.Context, db Database, r store.Refused, tables []string) store.Draft {
	d := drafter{db: db, request: r}
	var all [][]Column
	for _, table := range tables {
		all = append(all, d.columns(ctx, table))
	}
	fields := idsInPath(r.Path)
	maps.Copy(fields, r.Fields)
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		for _, columns := range all {
			for _, c := range columns {
				switch name, literal := plain(field), c.literal(fields[field]); {
				case c.Kind == Number && literal != fields[field]:
				case c.isKeyNamed(name), plain(c.Name) == name && mustMatch.MatchString(name) && slices.ContainsFunc(columns, Column.isHolding):
					d.add(ctx, columns, map[string]string{c.Name: literal})
				case c.Parent != "" && strings.HasPrefix(plain(c.Name), name) && name != "id":
					d.addParent(ctx, c, literal)
				}
			}
		}
	}
	for _, columns := range all {
		if len(d.draft.Statements) == 0 {
			d.fill(ctx, columns)
		}
	}
	if !d.isUsable() {
		return store.Draft{}
	}
	return d.draft
}

// isKeyNamed reports whether a field such as from_account_id, product or sku names the column as the key of its table.
func (c Column) isKeyNamed(field string) bool {
	table, key := plain(c.Table), plain(c.Name)
	names := func(thing string) bool { return strings.HasSuffix(field, thing) || strings.HasSuffix(field, thing+key) }
	return c.Key && (field == key && key != "id" || names(table) || names(strings.TrimSuffix(table, "s")))
}

// holding names the columns of a table that needs a row for each user or product, such as wallets.
var holding = regexp.MustCompile(`(?i)^(balance|stock)`)

func (c Column) isHolding() bool { return c.Kind == Number && holding.MatchString(c.Name) }

var idInPath = regexp.MustCompile(`/([A-Za-z_-]+)/([\w-]*\d[\w-]*)`)

// idsInPath reads /accounts/7/withdraw as the field accounts with the value 7.
func idsInPath(path string) map[string]string {
	fields := map[string]string{}
	for _, m := range idInPath.FindAllStringSubmatch(path, -1) {
		fields[m[1]] = m[2]
	}
	return fields
}
