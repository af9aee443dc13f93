package pgstore

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
)

// Restore implements store.Restorer.
func (s *Store) Restore(ctx context.Context, state store.State) error {
	cluster := s.options.Cluster
	if cluster == nil {
		return store.ErrCannotRewind
	}
	for _, name := range state.Names(schemaOf) {
		to := s
		if name != "" {
			const duplicateDatabase = "42P04"
			if err := s.Execute(ctx, "CREATE DATABASE "+quote(name)); err != nil && !hasCode(err, duplicateDatabase) {
				return err
			}
			to = At(Options{DSN: cluster.DSN(name), Cluster: cluster, Name: name, Ours: s.options.Ours})
		}
		if err := to.restore(ctx, state, name); err != nil {
			return fmt.Errorf("database %s: %w", to.options.Name, err)
		}
	}
	return nil
}

// uncheckedSQL prints the statements that drop and add the constraints which old rows need not meet.
const uncheckedSQL = `SELECT coalesce(string_agg(format('ALTER TABLE %s DROP CONSTRAINT %I;', conrelid::regclass, conname), ''), ''),
	coalesce(string_agg(format('ALTER TABLE %s ADD CONSTRAINT %I %s;', conrelid::regclass, conname, pg_get_constraintdef(oid)), ''), '')
FROM pg_constraint WHERE contype IN ('c', 'n') AND NOT convalidated AND conrelid <> 0 AND coninhcount = 0`

func (s *Store) restore(ctx context.Context, state store.State, database string) error {
	if err := s.restoreSchema(ctx, state.Text(schemaOf+database)); err != nil {
		return err
	}
	config, err := pgx.ParseConfig(s.DSN())
	if err != nil {
		return err
	}
	config.RuntimeParams["client_encoding"] = "UTF8"
	d := &savedDatabase{config: config}
	if err := d.connect(ctx); err != nil {
		return err
	}
	defer d.close(ctx)
	return pgx.BeginFunc(ctx, d.conn, func(pgx.Tx) error { return d.fill(ctx, state, database, "SET lock_timeout = 0;") })
}

// fill gives the tables the rows of a state, after some statements. It runs in a transaction.
func (d *savedDatabase) fill(ctx context.Context, state store.State, database, before string) error {
	return d.withoutAlwaysTriggers(ctx, nil, func() error { return d.fillTables(ctx, state, database, before) })
}

func (d *savedDatabase) fillTables(ctx context.Context, state store.State, database, before string) error {
	var dropUnchecked, addUnchecked string
	if err := d.conn.QueryRow(ctx, uncheckedSQL).Scan(&dropUnchecked, &addUnchecked); err != nil {
		return err
	}
	if err := d.execute(ctx, "SET enable_seqscan = on;"+before+dropUnchecked); err != nil {
		return err
	}
	for _, table := range state.Names(rowsOf + tableIn(database, "")) {
		name := tableIn(database, table)
		columns := strings.Split(state.Text(headerOf+name), "\x00")
		if err := d.replaceRows(ctx, table, columns, state.Entries(rowsOf+name)); err != nil {
			return fmt.Errorf("fill %s: %w", table, err)
		}
	}
	return d.execute(ctx, addUnchecked+state.Text(finishOf+database))
}

// replaceRows keeps the physical order. The table of an extension may have rows already.
func (d *savedDatabase) replaceRows(ctx context.Context, table string, columns []string, rows []store.Entry) error {
	if err := d.execute(ctx, "DELETE FROM ONLY "+table); err != nil {
		return err
	}
	slices.SortFunc(rows, func(a, b store.Entry) int { return cmp.Compare(a.Key, b.Key) })
	var lines []byte
	for _, row := range rows {
		lines = appendLine(lines, row.Value, columns)
	}
	written := slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return name == "" })
	sql := fmt.Sprintf("COPY %s (%s) FROM STDIN", table, strings.Join(written, ", "))
	_, err := d.conn.PgConn().CopyFrom(ctx, bytes.NewReader(lines), sql)
	return err
}

// forCopy leaves backslashes alone, since the text of a row doubles them as COPY does.
var forCopy = strings.NewReplacer(`""`, `"`, "\t", `\t`, "\n", `\n`, "\r", `\r`)

// appendLine turns the text of a row, such as (1,,"a b"), into a line for COPY. It leaves out columns without a name.
func appendLine(lines []byte, row string, columns []string) []byte {
	rest, separator := row[1:len(row)-1], ""
	for _, column := range columns {
		var field string
		field, rest = cutField(rest)
		switch {
		case column == "":
			continue
		case field == "":
			field = `\N`
		case field[0] == '"':
			field = forCopy.Replace(field[1 : len(field)-1])
		}
		lines = append(append(lines, separator...), field...)
		separator = "\t"
	}
	return append(lines, '\n')
}

// cutField cuts at the first comma outside of quotes.
func cutField(fields string) (first, rest string) {
	quoted := false
	for i := range len(fields) {
		if fields[i] == '"' {
			quoted = !quoted
		} else if fields[i] == ',' && !quoted {
			return fields[:i], fields[i+1:]
		}
	}
	return fields, ""
}
