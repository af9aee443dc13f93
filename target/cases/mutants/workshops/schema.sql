CREATE TABLE members (
  id integer PRIMARY KEY,
  owed bigint NOT NULL DEFAULT 0
);
CREATE TABLE workshops (
  id serial PRIMARY KEY,
  idempotency_key text NOT NULL UNIQUE,
  price integer NOT NULL,
  seats integer NOT NULL,
  seats_left integer NOT NULL
);
CREATE TABLE bookings (
  id serial PRIMARY KEY,
  idempotency_key text NOT NULL,
  workshop integer NOT NULL REFERENCES workshops,
  member integer NOT NULL REFERENCES members,
  price integer NOT NULL,
  status text NOT NULL DEFAULT 'booked'
);
CREATE TABLE tutor_payouts (
  id serial PRIMARY KEY,
  booking integer NOT NULL REFERENCES bookings,
  amount integer NOT NULL
);
INSERT INTO members (id) VALUES (1), (2);
