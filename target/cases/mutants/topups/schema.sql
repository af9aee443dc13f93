CREATE TABLE sims (
  id integer PRIMARY KEY,
  credit bigint NOT NULL DEFAULT 0
);
CREATE TABLE topups (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  idempotency_key text NOT NULL,
  sim integer NOT NULL REFERENCES sims,
  amount integer NOT NULL,
  payment_method text NOT NULL,
  status text NOT NULL DEFAULT 'pending',
  payment_intent text,
  created_at timestamptz NOT NULL DEFAULT now()
);
INSERT INTO sims (id) VALUES (1);
