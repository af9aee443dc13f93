CREATE TABLE tickets (token text PRIMARY KEY);
CREATE TABLE members (token text PRIMARY KEY);
CREATE TABLE wallets (member text NOT NULL);
CREATE TABLE tills (id int PRIMARY KEY, cents int NOT NULL);
INSERT INTO tills VALUES (1, 0);
