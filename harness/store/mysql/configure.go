package mysqlstore

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
)

const characterSet, collation = "character_set_server", "collation_server"

// configure is store.Driver.Configure.
func configure(ctx context.Context, to store.Store, given store.Settings) (applied, left []string, _ error) {
	s := to.(*Store)
	if s.Server == nil {
		return nil, nil, errNotOurs
	}
	version, err := s.Server.Version(ctx)
	if err != nil {
		return nil, nil, err
	}
	values, left := variablesOf(given)
	if strings.Contains(version, "MariaDB") && strings.HasPrefix(given.Image, "mysql") {
		values = asInMySQL(values)
		if name, found := values[collation]; found {
			values[collation] = forMariaDB(name)
		}
	}
	applied, refused, err := s.applySettings(ctx, values)
	switch { // the database was created before
	case err != nil:
	case slices.Contains(applied, collation):
		err = s.Execute(ctx, "ALTER DATABASE COLLATE "+backquote(values[collation]))
	case slices.Contains(applied, characterSet):
		err = s.Execute(ctx, "ALTER DATABASE CHARACTER SET "+backquote(values[characterSet]))
	}
	return applied, append(refused, left...), err
}

// variablesOf turns options into the global variables that the test sets, and names the other options.
func variablesOf(given store.Settings) (values map[string]string, left []string) {
	values = map[string]string{}
	if given.Image == "mariadb" {
		values[snapshotIsolation] = defaultSnapshotIsolation(given.Version)
	}
	for _, option := range slices.Sorted(maps.Keys(given.Values)) {
		name, isOff := strings.CutPrefix(strings.TrimPrefix(option, "loose_"), "skip_")
		value := given.Values[option]
		switch {
		case name == "default_time_zone":
			name = "time_zone"
		case name == oldIsolation:
			name = isolation
		case isOff, strings.EqualFold(value, "false"):
			value = "OFF"
		case value == "" && name != "sql_mode", strings.EqualFold(value, "true"):
			value = "ON"
		}
		if slices.Contains(decisive, name) || name == characterSet || name == collation {
			values[name] = value
		} else {
			left = append(left, option)
		}
	}
	return values, left
}

// defaultSnapshotIsolation takes the version in the tag of MariaDB's image. The tags 11, lts and latest are newer than 11.6.
func defaultSnapshotIsolation(tag string) string {
	if tag == "" || tag == "11" || install.MySQL.VersionIn(tag).Covers(install.MySQL.VersionIn("11.6")) {
		return "ON"
	}
	return "OFF"
}
