CREATE TABLE orders (id serial PRIMARY KEY, key text UNIQUE NOT NULL, amount int NOT NULL, mailed_at timestamptz);
CREATE TABLE shipment_requests (id serial PRIMARY KEY, order_id int NOT NULL, carrier text NOT NULL);
CREATE TABLE clients (id int PRIMARY KEY, uses int NOT NULL);
CREATE TABLE wallets (id serial PRIMARY KEY, balance int NOT NULL DEFAULT 1000);
CREATE TABLE top_ups (id serial PRIMARY KEY, wallet_id int NOT NULL, amount int NOT NULL);
INSERT INTO clients VALUES (1, 0);
CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
INSERT INTO accounts VALUES (1, 100000000);
