const router = require('express').Router();
const { requireUser } = require('../auth');
const { pool, one, transaction } = require('../db');
const { HttpError, invalid, notFound } = require('../errors');
const { idempotent } = require('../idempotency');
const v = require('../validate');

function eventFields(body) {
  return [
    v.text(body.title, 'title'),
    v.date(body.starts_at, 'starts_at'),
    v.cents(body.price_cents, 'price_cents', 0),
    v.integer(body.capacity, 'capacity', 1, 100_000),
  ];
}

async function lockOwnEvent(db, req) {
  const event = await one(db, 'SELECT * FROM events WHERE id = $1 FOR UPDATE', [v.pathId(req)]);
  if (!event) throw notFound('Event');
  if (event.organizer_id !== req.user.id) throw new HttpError(403, 'forbidden', 'Only the organizer can do this');
  return event;
}

router.get('/events', async (req, res) => {
  const { rows } = await pool.query("SELECT * FROM events WHERE status = 'published' ORDER BY starts_at, id LIMIT 100");
  res.json({ events: rows });
});

router.get('/events/:id', async (req, res) => {
  const event = await one(pool, "SELECT * FROM events WHERE id = $1 AND status = 'published'", [v.pathId(req)]);
  if (!event) throw notFound('Event');
  res.json(event);
});

async function createEvent(db, req) {
  const event = await one(
    db,
    `INSERT INTO events (organizer_id, title, starts_at, price_cents, capacity)
     VALUES ($1, $2, $3, $4, $5) RETURNING *`,
    [req.user.id, ...eventFields(req.body)],
  );
  return { status: 201, body: event };
}

router.post('/events', requireUser, idempotent(createEvent));

router.patch('/events/:id', requireUser, async (req, res) => {
  const updated = await transaction(async (db) => {
    const event = await lockOwnEvent(db, req);
    const merged = { ...event, starts_at: event.starts_at.toISOString(), ...req.body };
    const fields = eventFields(merged);
    if (merged.capacity < event.tickets_sold) throw invalid('capacity cannot be below the number of tickets sold');
    return one(
      db,
      'UPDATE events SET title = $2, starts_at = $3, price_cents = $4, capacity = $5 WHERE id = $1 RETURNING *',
      [event.id, ...fields],
    );
  });
  res.json(updated);
});

router.post('/events/:id/publish', requireUser, async (req, res) => {
  const published = await transaction(async (db) => {
    const event = await lockOwnEvent(db, req);
    return one(db, "UPDATE events SET status = 'published' WHERE id = $1 RETURNING *", [event.id]);
  });
  res.json(published);
});

module.exports = router;
