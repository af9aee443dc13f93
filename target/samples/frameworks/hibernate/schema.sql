CREATE SCHEMA billing;

CREATE TABLE billing.payments (
  id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  idempotency_key text NOT NULL UNIQUE,
  cents integer NOT NULL
);
