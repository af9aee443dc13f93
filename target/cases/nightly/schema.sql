CREATE TABLE sales (id serial PRIMARY KEY, token text NOT NULL UNIQUE, cents integer NOT NULL, paid boolean NOT NULL DEFAULT false);
CREATE TABLE payouts (id serial PRIMARY KEY, sale integer NOT NULL, cents integer NOT NULL);
