package pgstore

import (
	"context"
	"encoding/json"
	"net/url"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// This file has what a state keeps of a database besides its rows.

// catalogStampSQL has another result after a change of the schema. Each such change writes a row of one of these
// catalogs. TRUNCATE, which many tests use, writes pg_class too, so there the values count.
var catalogStampSQL = func() string {
	const userObjects = " WHERE oid >= 16384"
	var stamps []string
	for _, rows := range []string{
		"pg_depend", "pg_attribute WHERE attrelid >= 16384", "pg_proc" + userObjects, "pg_type" + userObjects, "pg_enum",
		"pg_constraint" + userObjects, "pg_namespace", "pg_trigger", "pg_rewrite", "pg_policy", "pg_sequence", "pg_default_acl",
		"pg_extension", "pg_largeobject", "pg_db_role_setting", "pg_authid", "pg_auth_members",
	} {
		stamps = append(stamps, "(SELECT count(*) || ' ' || sum(xmin::text::bigint) FROM "+rows+")")
	}
	const relations = `(SELECT md5(array_agg((relname, relowner, relacl, relpersistence, relrowsecurity, relforcerowsecurity,
		relreplident, reloptions) ORDER BY oid)::text) FROM pg_class` + userObjects + ")"
	return "SELECT (" + strings.Join(stamps, ", ") + ", " + relations + ")::text"
}()

// ourTriggers matches the statements of a dump that create or enable the triggers of a checkpoint or a capture.
var ourTriggers = regexp.MustCompile(`(?m)^(?:CREATE|ALTER)[^;\n]* TRIGGER (?:zz_idemstorm|"!idemstorm|idemstorm_capture)[^;]*;`)

// randomKey matches the lines with which pg_dump frames a dump. Their key is new each time, so equal schemas would differ.
var randomKey = regexp.MustCompile(`(?m)^\\(?:un)?restrict \w+$`)

const largeObjectsSQL = `SELECT coalesce(string_agg(format('SELECT lo_from_bytea(%s, %L);', oid, lo_get(oid)), E'\n'), '')
FROM pg_largeobject_metadata`

// finishSQL prints the statements that give the sequences their values, and fill the materialized views.
const finishSQL = `SELECT coalesce(string_agg(CASE c.relkind
	WHEN 'm' THEN format('REFRESH MATERIALIZED VIEW %s;', name)
	ELSE format('SELECT setval(%L, %s, %L);', name, coalesce(pg_sequence_last_value(c.oid)::text,
		substring(query_to_xml('SELECT last_value FROM ' || name, false, true, '')::text FROM '>(-?\d+)<')),
		pg_sequence_last_value(c.oid) IS NOT NULL)
	END, E'\n' ORDER BY c.oid), '')
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace, format('%I.%I', n.nspname, c.relname) AS name
WHERE c.oid >= 16384 AND c.relkind IN ('S', 'm') AND c.relispopulated AND ` + ofService

func (d *savedDatabase) saveSchema(ctx context.Context, cluster *postgres.Cluster, to *followedDatabase) error {
	if err := d.conn.QueryRow(ctx, catalogStampSQL).Scan(&to.catalog); err != nil { // with the new triggers
		return err
	}
	address, err := url.Parse(cluster.DSN(d.config.Database))
	if err != nil {
		return err
	}
	e, err := exportPart(ctx, store.Origin{URL: address, BinDir: cluster.BinDir()},
		"--schema-only", "--exclude-schema=idemstorm_snapshot", "--exclude-schema="+logSchema)
	if err != nil {
		return err
	}
	var largeObjects string
	if err := d.conn.QueryRow(ctx, largeObjectsSQL).Scan(&largeObjects); err != nil {
		return err
	}
	schema := ourTriggers.ReplaceAllString(e.script.SQL, "")
	schema = randomKey.ReplaceAllString(schema, "")
	encoded, err := json.Marshal(savedSchema{
		SQL: schema + "\n" + largeObjects, Content: e.content, Settings: e.settings,
		Roles: e.roles.attributes, Members: e.roles.members, Owner: e.roles.owner, Reader: e.reader,
	})
	to.state.SetText(schemaOf+d.nameInState(), string(encoded))
	return err
}

// savedSchema is an exported database without rows, as plain data.
type savedSchema struct {
	SQL           string
	Content       store.Content
	Settings      []setting
	Roles         map[string]string
	Members       []membership
	Owner, Reader string
}

func (s *Store) restoreSchema(ctx context.Context, encoded string) error {
	var saved savedSchema
	if err := json.Unmarshal([]byte(encoded), &saved); err != nil {
		return err
	}
	e := &exported{
		script: sqlschema.Script{SQL: saved.SQL}, content: saved.Content, settings: saved.Settings, reader: saved.Reader,
		roles: roles{attributes: saved.Roles, members: saved.Members, owner: saved.Owner},
	}
	return e.fill(ctx, s, store.Filling{})
}
