CREATE TABLE meters (
  id integer PRIMARY KEY,
  cents_per_unit integer NOT NULL,
  owed_cents bigint NOT NULL DEFAULT 0
);
CREATE TABLE readings (
  id bigserial PRIMARY KEY,
  event_id text NOT NULL,
  meter integer NOT NULL REFERENCES meters,
  units integer NOT NULL
);
INSERT INTO meters (id, cents_per_unit) VALUES (1, 30), (2, 30);
