CREATE TABLE fees (token text PRIMARY KEY, paid boolean NOT NULL);
CREATE TABLE passes (id serial PRIMARY KEY, token text UNIQUE NOT NULL);
CREATE TABLE loans (id int PRIMARY KEY, state text NOT NULL, intent text);
CREATE TABLE shelves (id int PRIMARY KEY, books int NOT NULL);
CREATE TABLE threads (id serial PRIMARY KEY, reader text NOT NULL);
CREATE TABLE notes (id text PRIMARY KEY, reader text NOT NULL);
INSERT INTO loans VALUES (4, 'open');
INSERT INTO shelves VALUES (9, 60);
