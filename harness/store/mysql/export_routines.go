package mysqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
)

// readRoutines returns the statements that create the stored functions and procedures of a database. It names those
// whose text the user may not read, at which mysqldump would stop.
func readRoutines(ctx context.Context, db *sql.DB) (script string, hidden []string, _ error) {
	const listSQL = `SELECT concat(routine_type, ' ', routine_name) FROM information_schema.routines
		WHERE routine_schema = database() AND routine_type IN ('FUNCTION', 'PROCEDURE') ORDER BY 1`
	routines, err := firstColumn(ctx, db, listSQL, func(map[string]string) bool { return true })
	if err != nil {
		return "", nil, err
	}
	var creates strings.Builder
	for _, routine := range routines {
		kind, name, _ := strings.Cut(routine, " ")
		var mode, text, unused sql.NullString
		row := db.QueryRowContext(ctx, "SHOW CREATE "+kind+" "+backquote(name))
		err := row.Scan(&unused, &mode, &text, &unused, &unused, &unused)
		if err != nil || text.String == "" {
			hidden = append(hidden, "the "+strings.ToLower(kind)+" "+name)
			continue
		}
		fmt.Fprintf(&creates, "SET sql_mode = '%s';\nDELIMITER ;;\n%s\n;;\nDELIMITER ;\n", mode.String, text.String)
	}
	return creates.String(), hidden, ctx.Err()
}

// withRoutines puts them after the first line of a dump, which must stay the first. Its views may need them.
func withRoutines(dump, routines string) string {
	first, rest, _ := strings.Cut(dump, "\n")
	return first + "\nSET NAMES utf8mb4;\n" + routines + "SET sql_mode = DEFAULT;\n" + rest
}
