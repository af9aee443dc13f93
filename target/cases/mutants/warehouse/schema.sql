CREATE TABLE stock (
  sku text PRIMARY KEY,
  available bigint NOT NULL -- Below zero, the item is on back order.
);
CREATE TABLE orders (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  idempotency_key text NOT NULL UNIQUE,
  sku text NOT NULL REFERENCES stock,
  quantity integer NOT NULL,
  status text NOT NULL DEFAULT 'placed'
);
CREATE TABLE outbox (
  id bigserial PRIMARY KEY,
  order_id uuid NOT NULL REFERENCES orders
);
CREATE TABLE shipments (
  id bigserial PRIMARY KEY,
  order_id uuid NOT NULL REFERENCES orders,
  quantity integer NOT NULL
);
INSERT INTO stock VALUES ('lamp', 1000);
