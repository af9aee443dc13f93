CREATE TABLE sessions (id text PRIMARY KEY, csrf text NOT NULL, seen timestamptz NOT NULL DEFAULT now());
CREATE TABLE courses (id uuid PRIMARY KEY DEFAULT gen_random_uuid());
CREATE TABLE enrolments (id serial PRIMARY KEY, course uuid NOT NULL REFERENCES courses, name text NOT NULL);
INSERT INTO courses DEFAULT VALUES;
