CREATE TABLE accounts (owner text PRIMARY KEY, opening bigint NOT NULL, cents bigint NOT NULL);
INSERT INTO accounts VALUES ('ann', 100000000, 100000000), ('ben', 100000000, 100000000);

CREATE TABLE payments (
    id    bigserial PRIMARY KEY,
    payer text NOT NULL,
    key   text NOT NULL,
    payee text NOT NULL,
    cents bigint NOT NULL
);

CREATE TABLE idempotency_keys (
    id          text PRIMARY KEY, -- payer and key
    fingerprint text NOT NULL,
    status      int  NOT NULL DEFAULT 0,
    kind        text NOT NULL DEFAULT '',
    location    text NOT NULL DEFAULT '',
    body        text NOT NULL DEFAULT ''
);

-- Payments to be made, if the service has a queue.
CREATE TABLE jobs (id bigserial PRIMARY KEY, payer text NOT NULL, key text NOT NULL, payee text NOT NULL, cents bigint NOT NULL);

-- Only for BUG=claim-without-unique.
CREATE TABLE request_log (id text NOT NULL);
