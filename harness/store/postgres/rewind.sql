-- Each table gets a trigger that notes every changed row. It must not use a sequence, because lastval() would then return that number to the service. The
-- texts do not depend on the settings of the session that fires it.
-- The schema must not be named after the role of the service, or it would come first in the search path.
CREATE SCHEMA IF NOT EXISTS idemstorm_snapshot;

-- It is logged, so that it survives a crash exactly as the rows do. A publication of all tables needs the identity.
CREATE TABLE IF NOT EXISTS idemstorm_snapshot.log (relation oid NOT NULL, old text, new text, old_at tid, new_at tid)
WITH (autovacuum_enabled = off);
DO $$ BEGIN -- only once, since it waits for each transaction that has written
    IF (SELECT relreplident FROM pg_class WHERE oid = 'idemstorm_snapshot.log'::regclass) <> 'f' THEN
        ALTER TABLE idemstorm_snapshot.log REPLICA IDENTITY FULL;
    END IF;
END $$;

-- to_json calls the cast of a type to json, which may fail: PostGIS has no GeoJSON for a curve. Such a value is given
-- as its text.
CREATE OR REPLACE FUNCTION idemstorm_snapshot.values_of(whole anyelement) RETURNS json LANGUAGE plpgsql AS $$
DECLARE
    name text;
    value text;
    members text[];
BEGIN
    RETURN to_jsonb(whole)::json;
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

-- A row as the log has it.
CREATE OR REPLACE FUNCTION idemstorm_snapshot.text_of(whole anyelement) RETURNS text LANGUAGE plpgsql
SET search_path = pg_catalog FORMATS AS 'BEGIN RETURN whole::text; END';

-- It reads no table for a row, so it adds no conflict under SERIALIZABLE.
CREATE OR REPLACE FUNCTION idemstorm_snapshot.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog FORMATS AS $$
BEGIN
    CASE TG_OP
    WHEN 'INSERT' THEN
        INSERT INTO idemstorm_snapshot.log VALUES (TG_RELID, NULL, NEW::text, NULL, NEW.ctid);
    WHEN 'DELETE' THEN
        INSERT INTO idemstorm_snapshot.log VALUES (TG_RELID, OLD::text, NULL, OLD.ctid, NULL);
    WHEN 'UPDATE' THEN
        INSERT INTO idemstorm_snapshot.log VALUES (TG_RELID, OLD::text, NEW::text, OLD.ctid, NEW.ctid);
    ELSE
        EXECUTE format('INSERT INTO idemstorm_snapshot.log (relation, old, old_at) SELECT %s, (t.*)::text, ctid FROM ONLY %s AS t',
            TG_RELID, TG_RELID::regclass);
    END CASE;
    RETURN NULL;
END $$;
