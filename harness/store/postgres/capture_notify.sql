-- Puts a function in the place of pg_notify that also writes the log, so that a message commits and survives a crash
-- as the rows do. A transaction that may not write tells the capture by a notification. Both functions stay in
-- pg_catalog: that finds them on any search path, and keeps them out of dumps.
DO $$ BEGIN
    IF to_regproc('pg_catalog.BUILTIN') IS NULL THEN
        ALTER FUNCTION pg_catalog.pg_notify(text, text) RENAME TO BUILTIN;
    END IF;
END $$;

CREATE OR REPLACE FUNCTION pg_catalog.pg_notify(text, text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog AS $$
BEGIN
    PERFORM BUILTIN($1, $2);
    IF to_regclass('OWN_log') IS NULL OR current_setting('idemstorm.restoring', true) = 'on' THEN
        NULL;
    ELSIF current_setting('transaction_read_only')::boolean THEN -- 1900 characters fit into any notification
        PERFORM BUILTIN('CHANNEL', $1 || chr(1) || left(coalesce($2, ''), 1900));
    ELSE
        INSERT INTO OWN_log (tx, began, at, relation, schema_name, table_name, file, new_row)
        VALUES (txid_current(), now(), pg_current_wal_insert_lsn(), 0, '', $1, pg_backend_pid(), '.' || coalesce($2, ''));
    END IF;
END $$;

-- A change of a schema makes all sessions plan their prepared statements again.
CREATE SCHEMA idemstorm_capture_replan;
DROP SCHEMA idemstorm_capture_replan;
