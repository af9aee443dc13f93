CREATE TABLE labels (key text PRIMARY KEY, state text NOT NULL DEFAULT 'open', tried_at timestamptz);
CREATE TABLE parcels (id serial PRIMARY KEY, key text UNIQUE NOT NULL, cents int NOT NULL DEFAULT 0, state text NOT NULL DEFAULT 'new');
CREATE TABLE charges (id serial PRIMARY KEY, parcel int NOT NULL REFERENCES parcels, kind text NOT NULL, cents int NOT NULL);
CREATE TABLE tills (id int PRIMARY KEY, cents bigint NOT NULL);
INSERT INTO tills VALUES (1, 0);
CREATE TABLE fares (parcel integer PRIMARY KEY, cents integer NOT NULL);
