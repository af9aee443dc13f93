CREATE TABLE payments (id serial PRIMARY KEY, key text NOT NULL, cents int NOT NULL);
