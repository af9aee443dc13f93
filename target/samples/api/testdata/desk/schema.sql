CREATE TABLE notes (key text PRIMARY KEY, bytes int NOT NULL);
CREATE TABLE bonuses (id serial PRIMARY KEY);
