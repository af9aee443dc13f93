const router = require('express').Router();
const { requireUser } = require('../auth');
const { fault } = require('../config');
const { pool, one, transaction } = require('../db');
const { HttpError, notFound } = require('../errors');
const { idempotent } = require('../idempotency');
const { lockWallets, requireFunds, postEntry } = require('../ledger');
const v = require('../validate');

const notValid = (status) => new HttpError(409, 'ticket_not_valid', `The ticket is already ${status}`);

async function findOwnValidTicket(db, req, { lock = true } = {}) {
  const sql = `SELECT * FROM tickets WHERE id = $1 AND owner_id = $2 ${lock ? 'FOR UPDATE' : ''}`;
  const ticket = await one(db, sql, [v.pathId(req), req.user.id]);
  if (!ticket) throw notFound('Ticket');
  if (ticket.status !== 'valid') throw notValid(ticket.status);
  return ticket;
}

// The price leaves the buyer's wallet now. It goes to the organizer at check-in, or back to the buyer on cancellation.
async function buyTicket(db, req) {
  const attendee = v.text(req.body.attendee_name ?? req.user.name, 'attendee_name');
  const event = await one(db, 'SELECT * FROM events WHERE id = $1 FOR UPDATE', [v.pathId(req)]);
  if (event?.status !== 'published') throw notFound('Event');
  if (event.tickets_sold >= event.capacity) throw new HttpError(409, 'sold_out', 'The event is sold out');

  await lockWallets(db, req.user.id);
  await requireFunds(db, req.user.id, event.price_cents);
  await db.query('UPDATE events SET tickets_sold = tickets_sold + 1 WHERE id = $1', [event.id]);
  const ticket = await one(
    db,
    'INSERT INTO tickets (event_id, owner_id, attendee_name, price_cents) VALUES ($1, $2, $3, $4) RETURNING *',
    [event.id, req.user.id, attendee, event.price_cents],
  );
  await postEntry(db, req.user.id, -ticket.price_cents, 'purchase', `ticket:${ticket.id}`);
  return { status: 201, body: ticket };
}

router.post('/events/:id/tickets', requireUser, idempotent(buyTicket, { lock: !fault('race') }));

router.get('/tickets', requireUser, async (req, res) => {
  const sql = 'SELECT * FROM tickets WHERE owner_id = $1 ORDER BY id DESC LIMIT 100';
  res.json({ tickets: (await pool.query(sql, [req.user.id])).rows });
});

router.put('/tickets/:id/attendee', requireUser, async (req, res) => {
  const name = v.text(req.body.name, 'name');
  const updated = await transaction(async (db) => {
    const ticket = await findOwnValidTicket(db, req);
    return one(db, 'UPDATE tickets SET attendee_name = $2 WHERE id = $1 RETURNING *', [ticket.id, name]);
  });
  res.json(updated);
});

router.post('/tickets/:id/cancel', requireUser, async (req, res) => {
  const cancelled = await transaction(async (db) => {
    const { id } = await findOwnValidTicket(db, req, { lock: !fault('pair') });
    const ticket = await one(
      db,
      `UPDATE tickets SET status = 'cancelled', cancelled_at = now()
       WHERE id = $1 AND status <> 'cancelled' RETURNING *`,
      [id],
    );
    if (!ticket) throw notValid('cancelled');
    await db.query('UPDATE events SET tickets_sold = tickets_sold - 1 WHERE id = $1', [ticket.event_id]);
    await postEntry(db, ticket.owner_id, ticket.price_cents, 'refund', `ticket:${id}`);
    return ticket;
  });
  res.json(cancelled);
});

router.post('/tickets/:id/check-in', requireUser, async (req, res) => {
  const checkedIn = await transaction(async (db) => {
    const ticket = await one(
      db,
      `SELECT t.* FROM tickets t JOIN events e ON e.id = t.event_id
       WHERE t.id = $1 AND e.organizer_id = $2 FOR UPDATE OF t`,
      [v.pathId(req), req.user.id],
    );
    if (!ticket) throw notFound('Ticket');
    if (ticket.status !== 'valid') throw notValid(ticket.status);
    await postEntry(db, req.user.id, ticket.price_cents, 'sale', `ticket:${ticket.id}`);
    const sql = "UPDATE tickets SET status = 'checked_in', checked_in_at = now() WHERE id = $1 RETURNING *";
    return one(db, sql, [ticket.id]);
  });
  res.json(checkedIn);
});

module.exports = router;
