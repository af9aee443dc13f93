CREATE TABLE courses (id serial PRIMARY KEY, code text UNIQUE, seats int);
CREATE TABLE pupils (id int PRIMARY KEY);
CREATE TABLE bookings (course text, pupil int REFERENCES pupils, PRIMARY KEY (course, pupil));
INSERT INTO courses (code, seats) VALUES ('c7', 30), ('c8', 30);
INSERT INTO pupils VALUES (7), (8)
