CREATE TABLE wallets (id int PRIMARY KEY, cents bigint NOT NULL);
INSERT INTO wallets VALUES (1, 20000);
CREATE TABLE claims (key text PRIMARY KEY);
CREATE TABLE payments (id bigserial PRIMARY KEY, key text NOT NULL, sent boolean NOT NULL DEFAULT false);
CREATE TABLE entries (id bigserial PRIMARY KEY, key text, cents bigint NOT NULL);
INSERT INTO entries (cents) VALUES (6000);
