CREATE TABLE wallets (id int PRIMARY KEY, cents int NOT NULL);
CREATE TABLE invoices (id text PRIMARY KEY, cents int NOT NULL, status text NOT NULL);
CREATE TABLE sessions (token text PRIMARY KEY, seen_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE orders (id serial PRIMARY KEY, cents int NOT NULL);
CREATE TABLE events (id text PRIMARY KEY);
CREATE TABLE claims (key text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL, done boolean NOT NULL DEFAULT false);
INSERT INTO wallets VALUES (1, 10000);
INSERT INTO invoices VALUES ('in_00007', 2500, 'paid');
