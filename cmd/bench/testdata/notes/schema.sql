CREATE TABLE owners (id int PRIMARY KEY);
CREATE TABLE notes (key text PRIMARY KEY, owner int NOT NULL REFERENCES owners);
CREATE TABLE tags (key text PRIMARY KEY, owner int NOT NULL REFERENCES owners);
