CREATE TABLE executions (id serial PRIMARY KEY, key text NOT NULL);
