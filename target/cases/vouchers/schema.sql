CREATE TABLE vouchers (code text PRIMARY KEY, spent_at timestamptz);
CREATE TABLE credits (id serial PRIMARY KEY, cents int NOT NULL);
CREATE TABLE claims (key text PRIMARY KEY, state text NOT NULL, ends timestamptz NOT NULL);
CREATE TABLE members (name text PRIMARY KEY, last_seen_at timestamptz);
INSERT INTO vouchers VALUES ('WINTER');
INSERT INTO members VALUES ('ann');
