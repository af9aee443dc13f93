CREATE TABLE orders (id serial PRIMARY KEY, key text NOT NULL UNIQUE);
