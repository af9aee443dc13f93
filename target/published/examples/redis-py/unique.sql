CREATE TABLE payments (id serial PRIMARY KEY, key text NOT NULL UNIQUE, cents int NOT NULL);
