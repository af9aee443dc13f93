name: payouts
start:
  command: [./jobs]
  env: {ONCE: all}
companions:
  - {name: worker, command: [./jobs, worker]}
schema:
  sql: |
    CREATE TABLE jobs (id bigserial PRIMARY KEY, key text UNIQUE, taken timestamptz, done bool NOT NULL DEFAULT false);
    CREATE TABLE payouts (id bigserial PRIMARY KEY, key text NOT NULL, once text UNIQUE);
    CREATE TABLE accounts (name text PRIMARY KEY, cents int NOT NULL);
    INSERT INTO accounts VALUES ('shop', 100000);
request: {path: /payouts, body: '{"amount": 10}'}
effects_within: 500ms
recovers_within: 2s
evidence: {executions: "SELECT id, key FROM payouts"}
