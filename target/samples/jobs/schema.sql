CREATE TABLE orders (key text PRIMARY KEY, amount int NOT NULL, paid boolean NOT NULL DEFAULT false);
CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO accounts VALUES (1, 0);
