package mysqlstore

import (
	"context"
	"database/sql"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
)

// Older servers know the isolation level by its second name.
const isolation, oldIsolation = "transaction_isolation", "tx_isolation"

// decisive are the variables that decide what a request does. The others size the server.
var decisive = []string{
	isolation, oldIsolation, snapshotIsolation, "innodb_rollback_on_timeout", "sql_mode", "time_zone",
	"explicit_defaults_for_timestamp", "group_concat_max_len", "div_precision_increment", "lower_case_table_names",
}

var settingsSQL = "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('" + strings.Join(decisive, "', '") + "')"

func readSettings(ctx context.Context, db *sql.DB) (map[string]string, error) {
	rows, err := db.QueryContext(ctx, settingsSQL)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	settings := map[string]string{}
	for rows.Next() {
		var name, value string
		if err := rows.Scan(&name, &value); err != nil {
			return nil, err
		}
		if name == oldIsolation {
			name = isolation
		}
		settings[name] = value
	}
	return settings, rows.Err()
}

const snapshotIsolation = "innodb_snapshot_isolation"

// asInMySQL are the settings with which MariaDB comes nearest to a MySQL. Its snapshot isolation would hide lost updates,
// and its ONLY_FULL_GROUP_BY also refuses a column that depends on the grouped key.
func asInMySQL(settings map[string]string) map[string]string {
	same := map[string]string{snapshotIsolation: "OFF"}
	for name, value := range settings {
		modes := slices.DeleteFunc(strings.Split(value, ","), func(mode string) bool { return mode == "ONLY_FULL_GROUP_BY" })
		same[name] = strings.Join(modes, ",")
	}
	return same
}

var plainValue = regexp.MustCompile(`^[\w,:+/-]*$`)

// applySettings names those that it has changed, and those that the server has refused.
func (s *Store) applySettings(ctx context.Context, settings map[string]string) (kept, lost []string, _ error) {
	db, err := sql.Open("mysql", s.dsn) // no session with the old settings may stay
	if err != nil {
		return nil, nil, err
	}
	defer db.Close()
	own, err := readSettings(ctx, db)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		switch value := settings[name]; {
		case value == own[name], value == "OFF" && own[name] == "":
		case s.set(ctx, name, value), name == isolation && s.set(ctx, oldIsolation, value):
			kept = append(kept, name)
		default:
			lost = append(lost, name)
		}
	}
	return kept, lost, ctx.Err()
}

func (s *Store) set(ctx context.Context, name, value string) (taken bool) {
	if !plainValue.MatchString(name + value) {
		return false
	}
	if _, err := strconv.ParseUint(value, 10, 64); err != nil {
		value = "'" + value + "'"
	}
	return mysql.Set(ctx, s.Server, name, value) == nil
}
