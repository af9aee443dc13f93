import express from 'express';
import {
  demand, keyOf, one, pool, positive, serve, transaction, transactionUnless, uniqueIndexUnless, without,
} from '../lib/service.js';

async function load(db, table, id, lock = '') {
  const row = positive(Number(id)) && (await one(db, `SELECT * FROM ${table} WHERE id = $1 ${lock}`, [Number(id)]));
  demand(row, 404, `not found in ${table}`);
  return row;
}

const app = express();
app.use(express.json());

app.post('/workshops', async (req, res) => {
  const key = keyOf(req);
  const { price, seats } = req.body ?? {};
  demand(positive(price) && positive(seats), 400, 'send a price and seats');
  await pool.query(`INSERT INTO workshops (idempotency_key, price, seats, seats_left) VALUES ($1, $2, $3, $3)
    ON CONFLICT (idempotency_key) DO NOTHING`, [key, price, seats]);
  const workshop = await one(pool, 'SELECT id, price, seats FROM workshops WHERE idempotency_key = $1', [key]);
  demand(workshop.price === price && workshop.seats === seats, 422, 'the key belongs to another workshop');
  res.status(201).json(workshop);
});

app.post('/workshops/:id/bookings', async (req, res) => {
  const key = keyOf(req);
  demand(positive(req.body?.member), 400, 'send a member');
  const booking = await transactionUnless('booking-transaction', async (db) => {
    const member = await load(db, 'members', req.body.member);
    const workshop = await load(db, 'workshops', req.params.id);
    const find = () => one(db, 'SELECT * FROM bookings WHERE member = $1 AND idempotency_key = $2', [member.id, key]);
    const earlier = await find();
    if (earlier) {
      return earlier;
    }
    demand(workshop.seats_left > 0, 422, 'sold out');
    const created = await one(db, `INSERT INTO bookings (idempotency_key, workshop, member, price)
      VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING *`, [key, workshop.id, member.id, workshop.price]);
    if (!created) {
      return find();
    }
    const condition = without('seat-condition') ? '' : 'AND seats_left > 0';
    const seat = await db.query(`UPDATE workshops SET seats_left = seats_left - 1 WHERE id = $1 ${condition}`,
      [workshop.id]);
    demand(seat.rowCount === 1, 422, 'sold out');
    await db.query('UPDATE members SET owed = owed + $2 WHERE id = $1', [member.id, workshop.price]);
    return created;
  });
  demand(booking.workshop === Number(req.params.id), 422, 'the key belongs to another booking');
  res.status(201).json({ id: booking.id, price: booking.price });
});

app.post('/bookings/:id/cancel', async (req, res) => {
  await transactionUnless('cancel-transaction', async (db) => {
    const booking = await load(db, 'bookings', req.params.id, without('cancel-row-lock') ? '' : 'FOR UPDATE');
    if (booking.status === 'cancelled') {
      return;
    }
    demand(booking.status === 'booked', 422, 'the member has attended');
    await db.query("UPDATE bookings SET status = 'cancelled' WHERE id = $1", [booking.id]);
    await db.query('UPDATE workshops SET seats_left = seats_left + 1 WHERE id = $1', [booking.workshop]);
    await db.query('UPDATE members SET owed = owed - $2 WHERE id = $1', [booking.member, booking.price]);
  });
  res.json({ status: 'cancelled' });
});

app.post('/bookings/:id/attend', async (req, res) => {
  await transaction(async (db) => {
    const booking = await load(db, 'bookings', req.params.id);
    demand(booking.status !== 'cancelled', 422, 'the booking is cancelled');
    const condition = without('attend-condition') ? "status <> 'attended'" : "status = 'booked'";
    const changed = await db.query(`UPDATE bookings SET status = 'attended' WHERE id = $1 AND ${condition}`,
      [booking.id]);
    if (changed.rowCount === 0) {
      const current = await load(db, 'bookings', booking.id);
      demand(current.status === 'attended', 422, 'the booking is cancelled');
      return;
    }
    await db.query('INSERT INTO tutor_payouts (booking, amount) VALUES ($1, $2)', [booking.id, booking.price]);
  });
  res.json({ status: 'attended' });
});

await uniqueIndexUnless('unique-index', 'bookings_key', 'bookings (member, idempotency_key)');
serve(app);
