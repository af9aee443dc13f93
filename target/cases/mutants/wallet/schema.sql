CREATE TABLE accounts (
  id integer PRIMARY KEY,
  balance bigint NOT NULL
);
CREATE TABLE transfers (
  id bigserial PRIMARY KEY,
  idempotency_key text NOT NULL,
  sender integer NOT NULL REFERENCES accounts,
  receiver integer NOT NULL REFERENCES accounts,
  amount integer NOT NULL
);
INSERT INTO accounts VALUES (1, 100000), (2, 0);
