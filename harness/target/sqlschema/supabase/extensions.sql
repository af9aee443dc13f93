CREATE SCHEMA IF NOT EXISTS extensions;
DO $$
DECLARE
  extension text;
BEGIN
  FOR extension IN SELECT name FROM pg_available_extensions WHERE name IN ('uuid-ossp', 'pgcrypto') LOOP
    EXECUTE format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA extensions', extension);
  END LOOP;
  EXECUTE format('ALTER DATABASE %I SET search_path = "$user", public, extensions', current_database());
END $$;
