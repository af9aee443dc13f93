-- The columns that migrations and seed files usually name.
CREATE SCHEMA auth;
CREATE TABLE auth.users (
  id uuid PRIMARY KEY, instance_id uuid, aud text, role text, email text UNIQUE, phone text UNIQUE,
  encrypted_password text, raw_app_meta_data jsonb, raw_user_meta_data jsonb,
  is_super_admin boolean, is_sso_user boolean NOT NULL DEFAULT false, is_anonymous boolean NOT NULL DEFAULT false,
  confirmation_token text, recovery_token text, reauthentication_token text,
  email_change text, email_change_token_new text, email_change_token_current text,
  phone_change text, phone_change_token text,
  created_at timestamptz, updated_at timestamptz, deleted_at timestamptz, invited_at timestamptz,
  confirmed_at timestamptz, email_confirmed_at timestamptz, phone_confirmed_at timestamptz,
  confirmation_sent_at timestamptz, recovery_sent_at timestamptz, email_change_sent_at timestamptz,
  last_sign_in_at timestamptz, banned_until timestamptz
);
CREATE TABLE auth.identities (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid NOT NULL REFERENCES auth.users ON DELETE CASCADE,
  provider text, provider_id text, identity_data jsonb, email text,
  created_at timestamptz, updated_at timestamptz, last_sign_in_at timestamptz
);

-- The claims of the user's token are settings of the transaction: all as JSON, or one by one.
CREATE FUNCTION auth.jwt() RETURNS jsonb STABLE LANGUAGE sql AS
  $$ SELECT nullif(current_setting('request.jwt.claims', true), '')::jsonb $$;
CREATE FUNCTION auth.idemstorm_claim(claim text) RETURNS text STABLE LANGUAGE sql AS
  $$ SELECT coalesce(nullif(current_setting('request.jwt.claim.' || claim, true), ''), auth.jwt() ->> claim) $$;
CREATE FUNCTION auth.uid() RETURNS uuid STABLE LANGUAGE sql AS $$ SELECT auth.idemstorm_claim('sub')::uuid $$;
CREATE FUNCTION auth.role() RETURNS text STABLE LANGUAGE sql AS $$ SELECT auth.idemstorm_claim('role') $$;
CREATE FUNCTION auth.email() RETURNS text STABLE LANGUAGE sql AS $$ SELECT auth.idemstorm_claim('email') $$;
