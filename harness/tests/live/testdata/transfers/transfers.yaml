name: transfers
start: {command: [./transfers], env: {MODE: none}}
schema:
  sql: |
    CREATE TABLE accounts (name text PRIMARY KEY, cents int NOT NULL, welcomed bool NOT NULL DEFAULT false);
    INSERT INTO accounts VALUES ('ann', 1000000), ('shop', 0);
    CREATE TABLE payments (id serial PRIMARY KEY, key text NOT NULL UNIQUE, cents int NOT NULL);
    CREATE TABLE ledger (id serial PRIMARY KEY, account text NOT NULL, cents int NOT NULL);
    CREATE TABLE tills (id int PRIMARY KEY, cents int NOT NULL);
    INSERT INTO tills SELECT n, 0 FROM generate_series(1, 20) n;
    CREATE TABLE seats (number int PRIMARY KEY, sold bool NOT NULL);
    INSERT INTO seats SELECT n, false FROM generate_series(1, 1000) n;
    CREATE TABLE vouchers (remaining int NOT NULL);
    INSERT INTO vouchers VALUES (5);
    CREATE TABLE stats (name text PRIMARY KEY, conflicts int NOT NULL);
    INSERT INTO stats VALUES ('all', 0);
    CREATE TABLE counters (last int NOT NULL);
    INSERT INTO counters VALUES (1000);
request: {path: /payments, body: '{"cents": {{number:10-99}}}'}
key: {in: body, name: key}
evidence: {executions: "SELECT id, key, cents FROM payments"}
