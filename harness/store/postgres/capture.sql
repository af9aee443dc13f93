-- OWN_ stands for the schema and the prefix of these objects.

-- The log is logged, so that it survives a crash exactly as the rows do. It is ordered by the position in the WAL: a
-- sequence would change lastval(), and the clock can go back. An entry without rows says that a table has no triggers.
CREATE TABLE IF NOT EXISTS OWN_log (
    tx bigint, began timestamptz, at pg_lsn, relation oid, schema_name text, table_name text,
    file oid, old_at tid, new_at tid, old_row text, new_row text
);
DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = 'OWN_log'::regclass) THEN
        CREATE INDEX ON OWN_log (tx);
    END IF;
END $$;

-- to_json calls the cast of a type to json, which may fail: PostGIS has no GeoJSON for a curve. That must not fail the
-- statement of the service, so such a value is noted as its text. The blocks write nothing, and take no transaction id.
CREATE OR REPLACE FUNCTION OWN_json(whole anyelement) RETURNS json LANGUAGE plpgsql AS $$
DECLARE
    name text;
    value text;
    members text[];
BEGIN
    RETURN to_json(whole);
EXCEPTION WHEN OTHERS THEN
    FOR name IN SELECT attname FROM pg_attribute JOIN pg_type ON typrelid = attrelid
        WHERE pg_type.oid = pg_typeof(whole) AND attnum > 0 AND NOT attisdropped ORDER BY attnum
    LOOP
        BEGIN
            EXECUTE format('SELECT to_json(($1).%I)', name) INTO value USING whole;
        EXCEPTION WHEN OTHERS THEN
            EXECUTE format('SELECT to_json(($1).%I::text)', name) INTO value USING whole;
        END;
        members := members || (to_json(name)::text || ':' || coalesce(value, 'null'));
    END LOOP;
    RETURN '{' || array_to_string(members, ',') || '}';
END $$;

-- Notes all rows of a table in the column old_row or new_row.
CREATE OR REPLACE FUNCTION OWN_note_all(relation regclass, side text) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog FORMATS AS $$
BEGIN
    EXECUTE format('INSERT INTO OWN_log (tx, began, at, relation, schema_name, table_name, %I)
        SELECT txid_current(), now(), pg_current_wal_insert_lsn(), $1, $2[1], $2[2], OWN_json(t.*) FROM ONLY %s AS t',
        side, relation) USING relation, parse_ident(relation::text);
END $$;

-- It reads no table for a row, so it adds no conflict under SERIALIZABLE. Unlike to_jsonb, to_json takes every text.
CREATE OR REPLACE FUNCTION OWN_note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog FORMATS AS $$
BEGIN
    IF current_setting('idemstorm.restoring', true) = 'on' THEN -- set by a rewind
        NULL;
    ELSIF TG_OP = 'TRUNCATE' THEN
        PERFORM OWN_note_all(TG_RELID, 'old_row');
    ELSIF TG_OP = 'INSERT' THEN
        INSERT INTO OWN_log VALUES (txid_current(), now(), pg_current_wal_insert_lsn(), TG_RELID, TG_TABLE_SCHEMA,
            TG_TABLE_NAME, pg_relation_filenode(TG_RELID), NULL, NEW.ctid, NULL, OWN_json(NEW));
    ELSIF TG_OP = 'DELETE' THEN
        INSERT INTO OWN_log VALUES (txid_current(), now(), pg_current_wal_insert_lsn(), TG_RELID, TG_TABLE_SCHEMA,
            TG_TABLE_NAME, pg_relation_filenode(TG_RELID), OLD.ctid, NULL, OWN_json(OLD), NULL);
    ELSE
        INSERT INTO OWN_log VALUES (txid_current(), now(), pg_current_wal_insert_lsn(), TG_RELID, TG_TABLE_SCHEMA,
            TG_TABLE_NAME, pg_relation_filenode(TG_RELID), OLD.ctid, NEW.ctid, OWN_json(OLD), OWN_json(NEW));
    END IF;
    RETURN NULL;
END $$;

-- Gives a table its triggers, whose names make them fire first. The rows of a new table are changes.
CREATE OR REPLACE FUNCTION OWN_watch(relation regclass, is_new boolean) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND tgname = '!idemstorm') THEN
        EXECUTE format('CREATE TRIGGER "!idemstorm" AFTER INSERT OR UPDATE OR DELETE ON %s
            FOR EACH ROW EXECUTE FUNCTION OWN_note()', relation);
        EXECUTE format('CREATE TRIGGER "!idemstorm_truncate" BEFORE TRUNCATE ON %s
            EXECUTE FUNCTION OWN_note()', relation);
        IF is_new THEN
            PERFORM OWN_note_all(relation, 'new_row');
        END IF;
    END IF;
    EXECUTE format('ALTER TABLE %s ENABLE ALWAYS TRIGGER "!idemstorm", ENABLE ALWAYS TRIGGER "!idemstorm_truncate"',
        relation);
END $$;

-- Watches the tables that a statement has created, or whose triggers it has disabled. The statement has locked them.
CREATE OR REPLACE FUNCTION OWN_follow() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog AS $$
DECLARE
    changed oid;
BEGIN
    IF to_regclass('OWN_log') IS NULL THEN -- a test suite has dropped all tables
        RETURN;
    END IF;
    FOR changed IN SELECT u.oid FROM (UNWATCHED) AS u
        WHERE u.oid IN (SELECT objid FROM pg_event_trigger_ddl_commands() WHERE object_type = 'table')
    LOOP
        BEGIN
            PERFORM OWN_watch(changed, true);
        EXCEPTION WHEN OTHERS THEN -- the statement must not fail; the reader tries again
            INSERT INTO OWN_log VALUES (txid_current(), now(), pg_current_wal_insert_lsn(), changed, '', '');
        END;
    END LOOP;
END $$;
