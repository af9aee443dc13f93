CREATE TABLE wallets (id int PRIMARY KEY, cents bigint NOT NULL);
INSERT INTO wallets VALUES (1, 20000);
CREATE TABLE claims (key text PRIMARY KEY);
CREATE TABLE payments (id bigserial PRIMARY KEY, key text NOT NULL, sent boolean NOT NULL DEFAULT false);
