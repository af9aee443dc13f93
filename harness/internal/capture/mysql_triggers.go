package capture

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/internal/effect"
)

const (
	logDatabase   = "idemstorm_capture"
	triggerPrefix = "idemstorm_capture_"
)

// triggerSQL numbers the entries with UUID_SHORT, which only grows; AUTO_INCREMENT can lock the log for a whole
// statement. The handler keeps the statements of the service working after it has dropped a column.
const triggerSQL = `CREATE TRIGGER %s AFTER %s ON %s FOR EACH ROW BEGIN
	DECLARE EXIT HANDLER FOR 1054 INSERT INTO %[4]s VALUES (UUID_SHORT(), '%[5]s', NULL, ` + unreadable + `);
	INSERT INTO %[4]s VALUES (UUID_SHORT(), '%[5]s', %[6]s, %[7]s);
END`

func (s *mysqlServer) log() string { return quoted(logDatabase, s.database) }

func (s *mysqlServer) install(ctx context.Context) error {
	err := s.db.QueryRowContext(ctx, "SELECT version() LIKE '%MariaDB%'").Scan(&s.mariaDB)
	if err != nil || s.options.ReadOnly {
		return err
	}
	if err := s.execute(ctx, "CREATE DATABASE IF NOT EXISTS "+logDatabase); err != nil {
		return err
	}
	return s.execute(ctx, "CREATE TABLE IF NOT EXISTS "+s.log()+
		" (id bigint unsigned PRIMARY KEY, tag varbinary(32), old_row longblob, new_row longblob) ENGINE = InnoDB")
}

// followTables finds new and altered tables. It returns the rows that a new table had before it got its triggers.
func (s *mysqlServer) followTables(ctx context.Context) (changes []effect.Change, err error) {
	if !s.begun {
		if err := s.install(ctx); err != nil {
			return nil, err
		}
	}
	definitions := ""
	if !s.options.ReadOnly {
		if definitions, err = s.countDefinitions(ctx); err != nil || definitions != "" && definitions == s.definitions {
			return nil, err
		}
	}
	tables, err := s.listTables(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		t := tables[name]
		rows, err := s.follow(ctx, t, s.tables[name])
		if err != nil {
			return changes, fmt.Errorf("add triggers to %s: %w", name, err)
		}
		for _, row := range rows.without(nil) {
			changes = t.appendWrite(changes, rand.Text(), nil, row)
		}
		s.tables[name] = t
	}
	s.tables, s.definitions = tables, definitions
	return changes, nil
}

// follow decides how a table is captured. known is what had its name at the last read, or nil.
func (s *mysqlServer) follow(ctx context.Context, t, known *mysqlTable) (rows rowSet, err error) {
	watched := len(t.triggers) > 0
	switch {
	case known != nil && known.rows != nil:
		t.rows = known.rows
		return nil, nil
	case s.options.ReadOnly || !t.transactional && !watched:
		t.rows = rowSet{}
		return nil, nil
	case known != nil && t.sameAs(known):
		return nil, nil
	}
	patience := shortPatience
	if !s.begun {
		patience = time.Second
	}
	err = whileLocked(ctx, patience, func() (err error) {
		rows, err = s.watch(ctx, t, s.begun && !watched)
		return err
	})
	if isLocked(err) && len(t.triggers) == 0 && !watched { // even a transaction that has only read keeps triggers away
		t.rows = rowSet{}
		return nil, nil
	}
	return rows, err
}

func (t *mysqlTable) sameAs(known *mysqlTable) bool {
	return len(t.triggers) > 0 && slices.Contains(known.triggers, t.triggers[0]) &&
		slices.Equal(t.columns, known.columns) && slices.Equal(t.key, known.key)
}

// inUse returns the error of a lock timeout if a transaction uses the table. MySQL would take a second to say so, and
// hold up the service meanwhile.
func (s *mysqlServer) inUse(ctx context.Context, t *mysqlTable) error {
	if s.mariaDB {
		return nil
	}
	return eachRow(ctx, s.db, `SELECT 1 FROM performance_schema.metadata_locks
		WHERE object_type = 'TABLE' AND object_schema = ? AND object_name = ?`, func([]string) error {
		return &mysql.MySQLError{Number: mysqlLockTimeout, Message: "the table is in use"}
	}, t.schema, t.bare)
}

// watch replaces the triggers of a table while nobody can write it. It returns the rows of a new table.
func (s *mysqlServer) watch(ctx context.Context, t *mysqlTable, isNew bool) (rows rowSet, err error) {
	if err := s.inUse(ctx, t); err != nil {
		return nil, err
	}
	// An interrupt must not leave a table with some of its triggers.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), longPatience)
	defer cancel()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if _, err := conn.ExecContext(ctx, "LOCK TABLES "+t.quoted()+" WRITE"); err != nil {
		return nil, err
	}
	defer func() {
		_, unlocked := conn.ExecContext(ctx, "UNLOCK TABLES")
		err = errors.Join(err, unlocked)
	}()
	if isNew {
		if rows, err = t.readRows(ctx, conn); err != nil {
			return nil, err
		}
	}
	var statements []string
	for _, name := range t.triggers {
		statements = append(statements, "DROP TRIGGER IF EXISTS "+quoted(t.schema, name))
	}
	tag, before, after := rand.Text(), t.encoding("OLD"), t.encoding("NEW")
	s.layouts[tag] = t
	for _, on := range [][3]string{{"INSERT", "NULL", after}, {"UPDATE", before, after}, {"DELETE", before, "NULL"}} {
		name := triggerPrefix + tag + "_" + on[0]
		t.triggers = append(t.triggers, name)
		statements = append(statements,
			fmt.Sprintf(triggerSQL, quoted(t.schema, name), on[0], t.quoted(), s.log(), tag, on[1], on[2]))
	}
	for _, statement := range statements {
		if err := whileLocked(ctx, longPatience, func() error { // the server's own threads lock tables briefly
			_, err := conn.ExecContext(ctx, statement)
			return err
		}); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (s *mysqlServer) remove(ctx context.Context) error {
	if s.options.ReadOnly {
		return nil
	}
	tables, err := s.listTables(ctx)
	if err != nil {
		return err
	}
	for _, t := range tables {
		for _, name := range t.triggers {
			if err := s.execute(ctx, "DROP TRIGGER "+quoted(t.schema, name)); err != nil {
				return fmt.Errorf("drop the triggers of %s: %w", t.name, err)
			}
		}
	}
	return s.execute(ctx, "DROP TABLE IF EXISTS "+s.log())
}

func (s *mysqlServer) execute(ctx context.Context, statement string) error {
	return whileLocked(ctx, longPatience, func() error {
		_, err := s.db.ExecContext(ctx, statement)
		return err
	})
}
