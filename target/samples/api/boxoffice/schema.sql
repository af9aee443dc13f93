CREATE TABLE IF NOT EXISTS users (
  id            serial PRIMARY KEY,
  email         text NOT NULL UNIQUE,
  name          text NOT NULL,
  password_hash text NOT NULL,
  created_at    timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE IF NOT EXISTS sessions (
  token_hash text PRIMARY KEY,
  user_id    integer NOT NULL REFERENCES users,
  expires_at timestamptz NOT NULL DEFAULT now() + interval '30 days'
);

CREATE TABLE IF NOT EXISTS wallets (
  user_id       integer PRIMARY KEY REFERENCES users,
  balance_cents bigint NOT NULL DEFAULT 0
);

CREATE TABLE IF NOT EXISTS ledger_entries (
  id           serial PRIMARY KEY,
  user_id      integer NOT NULL REFERENCES users,
  amount_cents integer NOT NULL,
  kind         text NOT NULL,
  reference    text NOT NULL,
  created_at   timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS ledger_entries_user_idx ON ledger_entries (user_id, id);

CREATE TABLE IF NOT EXISTS transfers (
  id           serial PRIMARY KEY,
  from_user_id integer NOT NULL REFERENCES users,
  to_user_id   integer NOT NULL REFERENCES users,
  amount_cents integer NOT NULL CHECK (amount_cents > 0),
  created_at   timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE IF NOT EXISTS withdrawals (
  id           serial PRIMARY KEY,
  user_id      integer NOT NULL REFERENCES users,
  amount_cents integer NOT NULL CHECK (amount_cents > 0),
  iban         text NOT NULL,
  status       text NOT NULL DEFAULT 'pending',
  created_at   timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE IF NOT EXISTS events (
  id           serial PRIMARY KEY,
  organizer_id integer NOT NULL REFERENCES users,
  title        text NOT NULL,
  starts_at    timestamptz NOT NULL,
  price_cents  integer NOT NULL CHECK (price_cents >= 0),
  capacity     integer NOT NULL CHECK (capacity > 0),
  tickets_sold integer NOT NULL DEFAULT 0,
  status       text NOT NULL DEFAULT 'draft' CHECK (status IN ('draft', 'published')),
  created_at   timestamptz NOT NULL DEFAULT now()
);

CREATE TABLE IF NOT EXISTS tickets (
  id            serial PRIMARY KEY,
  event_id      integer NOT NULL REFERENCES events,
  owner_id      integer NOT NULL REFERENCES users,
  code          uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(),
  attendee_name text NOT NULL,
  price_cents   integer NOT NULL,
  status        text NOT NULL DEFAULT 'valid' CHECK (status IN ('valid', 'checked_in', 'cancelled')),
  checked_in_at timestamptz,
  cancelled_at  timestamptz,
  created_at    timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS tickets_owner_idx ON tickets (owner_id);

CREATE TABLE IF NOT EXISTS comments (
  id         serial PRIMARY KEY,
  event_id   integer NOT NULL REFERENCES events,
  author_id  integer NOT NULL REFERENCES users,
  body       text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS comments_event_idx ON comments (event_id, id);

CREATE TABLE IF NOT EXISTS idempotency_keys (
  user_id         integer NOT NULL REFERENCES users,
  key             text NOT NULL,
  request_hash    text NOT NULL,
  response_status integer NOT NULL,
  response_body   json NOT NULL,
  created_at      timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (user_id, key)
);

CREATE TABLE IF NOT EXISTS webhook_events (
  id          text PRIMARY KEY,
  type        text NOT NULL,
  received_at timestamptz NOT NULL DEFAULT now()
);
