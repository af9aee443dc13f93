CREATE TABLE wallets (id int PRIMARY KEY, cents bigint NOT NULL);
INSERT INTO wallets VALUES (1, 1000000000000);
CREATE TABLE trades (id bigserial PRIMARY KEY, ticker text NOT NULL, lots int NOT NULL);
CREATE TABLE journal (id bigserial PRIMARY KEY, event text NOT NULL, trade_id bigint, digest text);
CREATE TABLE claims (
  id bigserial PRIMARY KEY, key uuid UNIQUE NOT NULL, digest text NOT NULL,
  state text NOT NULL DEFAULT 'in_flight', answer jsonb, locked_at timestamptz NOT NULL DEFAULT now()
);
