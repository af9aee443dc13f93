CREATE TABLE bookings (
    id       bigserial PRIMARY KEY,
    transfer text NOT NULL,
    amount   integer NOT NULL
);

-- One row for each transfer that was handled. It is also the outbox of the event "booked".
CREATE TABLE handled (
    transfer  text PRIMARY KEY,
    announced boolean NOT NULL DEFAULT false
);
