CREATE TABLE events (id text PRIMARY KEY);
CREATE TABLE payments (id bigserial PRIMARY KEY, invoice text NOT NULL);
CREATE TABLE plans (subscription text PRIMARY KEY, plan text NOT NULL, revision int NOT NULL);
CREATE TABLE carts (id uuid PRIMARY KEY, csrf text NOT NULL, paid boolean NOT NULL DEFAULT false);
CREATE TABLE orders (id bigserial PRIMARY KEY, note text NOT NULL);
CREATE TABLE receipts (address text PRIMARY KEY, sent boolean NOT NULL DEFAULT false);
CREATE TABLE refunds (id bigserial PRIMARY KEY, refund text NOT NULL, amount int NOT NULL);
