package store

import (
	"context"
	"regexp"
	"slices"
)

var bookkeeping = regexp.MustCompile(`(?i)migrat|sequelizemeta|_version$|schema_history|changelog|^ar_internal_metadata$`)

// IsBookkeeping reports whether a tool notes its migrations in a table. Even a command that only lists those creates one.
func IsBookkeeping(table string) bool { return bookkeeping.MatchString(table) }

// AwaitsMigrations reports whether a database has the tables of a migration tool, and no others. A service that looks for
// pending migrations, as Rails does, leaves it so, and refuses each request without an error of the database.
func AwaitsMigrations(ctx context.Context, database TableLister) bool {
	if database == nil {
		return false
	}
	names, complete := database.Tables(ctx)
	isOwn := func(name string) bool { return !IsBookkeeping(name) }
	return complete && len(names) > 0 && !slices.ContainsFunc(names, isOwn)
}
