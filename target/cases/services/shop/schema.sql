CREATE TABLE stock (item text PRIMARY KEY, pieces int NOT NULL);
INSERT INTO stock SELECT unnest('{book,lamp,cup,hat,bag,map,toy,pen,piano}'::text[]), 1000000;

CREATE TABLE orders (
    id       serial PRIMARY KEY,
    customer text NOT NULL,
    key      text NOT NULL,
    item     text NOT NULL,
    quantity int  NOT NULL
);

CREATE TABLE idempotency_keys (
    id          text PRIMARY KEY, -- customer and key
    fingerprint text NOT NULL,
    attempt     int  NOT NULL DEFAULT 1,
    locked_at   timestamptz NOT NULL DEFAULT now(),
    status      int, -- of the answer, once there is one
    headers     jsonb,
    body        text
);
