-- Each table gets a trigger that notes every changed row. It must not use a sequence, because lastval() would then return that number to the service. The
-- texts do not depend on the settings of the session that fires it.
-- The schema must not be named after the role of the service, or it would come first in the search path.
CREATE SCHEMA idemstorm_snapshot;

CREATE UNLOGGED TABLE idemstorm_snapshot.log (
    at timestamptz NOT NULL DEFAULT clock_timestamp(), relation oid NOT NULL, old text, new text, old_at tid, new_at tid, old_values jsonb, new_values jsonb
);

-- to_json calls the cast of a type to json, which may fail: PostGIS has no GeoJSON for a curve. That must not fail the
-- statement of the service, so such a value is noted as its text. The blocks write nothing, and take no transaction id.
CREATE FUNCTION idemstorm_snapshot.values_of(whole anyelement) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    name text;
    value text;
    members text[];
BEGIN
    RETURN to_jsonb(whole);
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

CREATE FUNCTION idemstorm_snapshot.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog SET datestyle = ISO SET intervalstyle = postgres SET extra_float_digits = 1 AS $$
BEGIN
    CASE TG_OP
    WHEN 'INSERT' THEN
        INSERT INTO idemstorm_snapshot.log (relation, new, new_at, new_values) VALUES (TG_RELID, NEW::text, NEW.ctid, idemstorm_snapshot.values_of(NEW));
    WHEN 'DELETE' THEN
        INSERT INTO idemstorm_snapshot.log (relation, old, old_at, old_values) VALUES (TG_RELID, OLD::text, OLD.ctid, idemstorm_snapshot.values_of(OLD));
    WHEN 'UPDATE' THEN
        INSERT INTO idemstorm_snapshot.log (relation, old, new, old_at, new_at, old_values, new_values)
        VALUES (TG_RELID, OLD::text, NEW::text, OLD.ctid, NEW.ctid, idemstorm_snapshot.values_of(OLD), idemstorm_snapshot.values_of(NEW));
    ELSE
        EXECUTE format('INSERT INTO idemstorm_snapshot.log (relation, old, old_at, old_values) SELECT %s, t::text, t.ctid, idemstorm_snapshot.values_of(t) FROM ONLY %s AS t',
            TG_RELID, TG_RELID::regclass);
    END CASE;
    RETURN NULL;
END $$;

-- Each sequence gets numbers of its own, so that equal numbers in two rows mean the same thing.
SELECT setval(s.seqrelid::regclass, s.start)
FROM (SELECT seqrelid, seqmax, seqincrement, 1000000 * row_number() OVER (ORDER BY seqrelid) AS start FROM pg_sequence) AS s
WHERE s.seqincrement > 0 AND s.start + 1000000 <= least(s.seqmax, 2147483647) AND coalesce(pg_sequence_last_value(s.seqrelid), 0) < s.start;
