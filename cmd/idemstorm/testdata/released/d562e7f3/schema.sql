CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text NOT NULL, item text, quantity int);
CREATE TABLE claims (idem_key text PRIMARY KEY, request text NOT NULL, order_id bigint);
