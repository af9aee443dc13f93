package mysqlstore

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// savedSchema is what a state has besides rows and counters. The main database has the name "" in it, since the next
// server may call it otherwise. Scheduled events are no work of a request, and stay out.
type savedSchema struct {
	Settings   map[string]string // global variables
	Collations map[string]string // by database
	Objects    []savedObject
	Triggers   []savedObject // in the order in which they fire
}

type savedObject struct {
	Database, Statement string
	Mode                string // the sql_mode, as SQL
}

// definerClause is left out, since the next server may lack that user.
var definerClause = regexp.MustCompile("^(CREATE [^`]*)DEFINER=`[^`]*`@`[^`]*`")

func (s *session) readSchema(of *mysqlServer) savedSchema {
	schema := savedSchema{Settings: map[string]string{}, Collations: map[string]string{}}
	for _, v := range s.query(settingsSQL) {
		schema.Settings[v[0]] = v[1]
	}
	for _, v := range s.query("SELECT schema_name, default_collation_name FROM information_schema.schemata WHERE " + of.scope("schema_name")) {
		database := v[0]
		s.execute("USE " + quoted(database))
		if database == of.database {
			database = ""
		}
		schema.Collations[database] = v[1]
		schema.Objects = slices.Concat(schema.Objects,
			s.readObjects(database, `SELECT IF(table_type IN ('VIEW', 'SEQUENCE'), table_type, 'TABLE'), table_name
				FROM information_schema.tables WHERE table_schema = database() ORDER BY 1, 2`),
			s.readObjects(database, `SELECT routine_type, routine_name
				FROM information_schema.routines WHERE routine_schema = database() ORDER BY 1, 2`))
		schema.Triggers = append(schema.Triggers, s.readObjects(database, `SELECT 'TRIGGER', trigger_name
			FROM information_schema.triggers WHERE trigger_schema = database() ORDER BY action_order`)...)
	}
	s.execute("USE " + quoted(of.database))
	return schema
}

// readObjects reads those whose kinds and names a query lists.
func (s *session) readObjects(database, list string) (objects []savedObject) {
	for _, found := range s.query(list) {
		for _, v := range s.query("SHOW CREATE " + found[0] + " " + quoted(found[1])) {
			statement, mode := v[1], rewindMode
			if !strings.HasPrefix(statement, "CREATE ") { // a stored program has its mode first
				statement, mode = v[2], "'"+v[1]+"'"
			}
			objects = append(objects, savedObject{database, definerClause.ReplaceAllString(statement, "$1"), mode})
		}
	}
	return objects
}

// readCounters returns the statements that give the tables and sequences their next numbers.
func (s *session) readCounters(of *mysqlServer) string {
	var statements strings.Builder
	next := s.nextIDs(of)
	for _, key := range slices.Sorted(maps.Keys(of.tables)) {
		t := of.tables[key]
		name := strings.TrimPrefix(t.quoted(), quoted(of.database)+".")
		if t.sequence {
			for _, v := range s.query("SELECT next_not_cached_value FROM " + t.quoted()) {
				fmt.Fprintf(&statements, "DO SETVAL(%s, %s, 0)\n", name, v[0])
			}
		} else if next[key] > 1 {
			fmt.Fprintf(&statements, "ALTER TABLE %s AUTO_INCREMENT = %d\n", name, next[key])
		}
	}
	return statements.String()
}

// nextIDs is nextID for all tables that have AUTO_INCREMENT, by their names.
func (s *session) nextIDs(of *mysqlServer) map[string]uint64 {
	s.execute(freshStatisticsSQL)
	next := map[string]uint64{}
	const list = "SELECT table_schema, table_name, IFNULL(auto_increment, 1) FROM information_schema.tables WHERE "
	for _, v := range s.query(list + of.scope("table_schema")) {
		if t := of.tables[of.tableName(v[0], v[1])]; t != nil && t.counter != "" {
			next[t.Name], _ = strconv.ParseUint(v[2], 10, 64) // it is a number
		}
	}
	return next
}

func (s *session) createDatabases(main string, schema savedSchema) {
	for _, present := range s.query(settingsSQL) {
		name := present[0]
		value, saved := schema.Settings[name]
		if !saved || value == present[1] { // some cannot be set
			continue
		}
		if n, err := strconv.Atoi(value); err == nil {
			s.execute("SET GLOBAL "+name+" = ?", n)
		} else {
			s.execute("SET GLOBAL "+name+" = ?", value)
		}
	}
	for database, collation := range schema.Collations {
		name := quoted(cmp.Or(database, main))
		s.execute("DROP DATABASE IF EXISTS " + name)
		s.execute("CREATE DATABASE " + name + " COLLATE " + collation)
	}
}

// create tries those again that have failed, as long as others succeed: a view may need another view or a function.
func (s *session) create(main string, objects []savedObject) {
	for len(objects) > 0 && s.err == nil {
		var left []savedObject
		var first error
		for _, o := range objects {
			s.execute("USE " + quoted(cmp.Or(o.Database, main)))
			s.execute("SET sql_mode = " + o.Mode)
			s.execute(o.Statement)
			if s.err != nil {
				left = append(left, o)
				first = cmp.Or(first, s.err)
				s.err = nil
			}
		}
		if len(left) == len(objects) {
			s.err = first
		}
		objects = left
	}
	s.execute("USE " + quoted(main))
	s.execute("SET sql_mode = " + rewindMode)
}
