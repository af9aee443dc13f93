package pgstore

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/capture"
)

//go:embed capture.sql
var installSQL string

// logSchema is not "idemstorm": that is the role of the service, so the schema would come first in its search path.
const logSchema = "idemstorm_capture"

// own fills in where the log and its functions are. In a database of the user they go away with the schema of the run.
func (d *postgresDatabase) own(sql string) string {
	return strings.ReplaceAll(sql, "OWN_", cmp.Or(d.schema, logSchema)+".idemstorm_capture_")
}

// unwatchedSQL lists the tables that can be written and lack working triggers.
func (d *postgresDatabase) unwatchedSQL() string {
	return `SELECT c.oid, c.oid::regclass::text AS name,
		EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = '!idemstorm') AS disabled
	FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE c.relkind = 'r' AND ` + ofService + ` AND '` + d.schema + `' IN ('', n.nspname)
		AND has_table_privilege(c.oid, 'INSERT, UPDATE, DELETE, TRUNCATE')
		AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = '!idemstorm' AND tgenabled = 'A')`
}

// install creates the log and its functions.
func (d *postgresDatabase) install(ctx context.Context) error {
	formats := "SET " + strings.Join(postgresFormats, " SET ")
	sql := strings.NewReplacer("FORMATS", formats, "UNWATCHED", d.unwatchedSQL()).Replace(installSQL)
	if d.schema == "" {
		sql = "CREATE SCHEMA IF NOT EXISTS " + logSchema + ";\n" + sql
		d.log.follows = d.conn.PgConn().ParameterStatus("is_superuser") == "on"
	}
	if err := d.execute(ctx, capture.LongPatience, d.own(sql)); err != nil {
		return fmt.Errorf("create the log of changes: %w", err)
	}
	return nil
}

const (
	unfollowSQL = `DROP EVENT TRIGGER IF EXISTS idemstorm_capture;`
	followSQL   = unfollowSQL + `CREATE EVENT TRIGGER idemstorm_capture ON ddl_command_end EXECUTE FUNCTION OWN_follow();
		ALTER EVENT TRIGGER idemstorm_capture ENABLE ALWAYS`
)

// prepare installs what is missing.
func (d *postgresDatabase) prepare(ctx context.Context, begun bool) error {
	if !d.log.installed {
		if err := d.install(ctx); err != nil {
			return err
		}
		if err := d.watchTables(ctx, begun); err != nil {
			return err
		}
		if err := d.installNotify(ctx); err != nil {
			return err
		}
		if d.log.follows {
			if err := d.execute(ctx, capture.LongPatience, d.own(followSQL)); err != nil {
				return fmt.Errorf("follow new tables: %w", err)
			}
		}
		d.log.installed, d.log.tables = true, map[uint32]postgresTable{}
	} else if d.log.follows {
		return nil
	}
	return d.watchTables(ctx, begun)
}

// watchTables gives the tables their triggers. It locks one at a time, so that it cannot cause a deadlock.
func (d *postgresDatabase) watchTables(ctx context.Context, begun bool) error {
	rows, _ := d.conn.Query(ctx, d.unwatchedSQL())
	tables, err := pgx.CollectRows(rows, pgx.RowToStructByPos[struct {
		ID       uint32
		Name     string
		Disabled bool
	}])
	if err != nil {
		return err
	}
	patience := capture.LongPatience
	if begun {
		patience = capture.ShortPatience
	}
	for _, t := range tables {
		if err := d.execute(ctx, patience, d.own(`SELECT OWN_watch($1::oid, $2)`), t.ID, begun); err != nil {
			return fmt.Errorf("add triggers to %s: %w", t.Name, err)
		}
		if t.Disabled && begun {
			return fmt.Errorf("the service disabled the triggers of %s, so changes may be missing; use a superuser", t.Name)
		}
	}
	return nil
}

// uninstall disables the triggers. Dropping them would have to wait for readers too.
func (d *postgresDatabase) uninstall(ctx context.Context) error {
	if d.conn.PgConn().ParameterStatus("is_superuser") == "on" && d.schema == "" {
		if err := d.execute(ctx, capture.LongPatience, unfollowSQL); err != nil {
			return err
		}
	}
	if d.notifications.logged {
		if err := d.execute(ctx, capture.LongPatience, restoreNotifySQL); err != nil {
			return err
		}
		d.notifications.logged = false
	}
	tables, err := d.describe(ctx, d.own(`c.oid IN (SELECT tgrelid FROM pg_trigger WHERE tgfoid = 'OWN_note'::regproc)`))
	if err != nil {
		return err
	}
	for _, t := range tables {
		const disable = ` DISABLE TRIGGER "!idemstorm", DISABLE TRIGGER "!idemstorm_truncate"`
		if err := d.execute(ctx, capture.LongPatience, "ALTER TABLE "+t.from+disable); err != nil {
			return fmt.Errorf("disable the triggers of %s: %w", t.Name, err)
		}
	}
	// The service may enable all triggers of a table, so the function must work without the log.
	return d.execute(ctx, capture.LongPatience, d.own(`UNLISTEN *; DROP TABLE IF EXISTS OWN_log;
		CREATE OR REPLACE FUNCTION OWN_note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'`))
}

func (d *postgresDatabase) execute(ctx context.Context, patience time.Duration, sql string, args ...any) error {
	return capture.WhileLocked(ctx, patience, isLocked, func() error {
		_, err := d.conn.Exec(ctx, sql, args...)
		return err
	})
}
