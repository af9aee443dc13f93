// Books a transfer, and announces it in the queue "booked". MISTAKE chooses a broken version.
const { Pool } = require('pg');

const mistake = process.env.MISTAKE ?? '';
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (err) => console.error('database:', err.message));
pool.on('connect', (db) => db.on('error', (err) => console.error('database:', err.message)));

// handle takes one delivery. ack() and publish(event) are the broker's. If it throws, the message must come again.
async function handle(transfer, { ack, publish }) {
  if (mistake === 'ack-before-commit') await ack();
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    if (await isNew(db, transfer)) {
      await db.query('INSERT INTO bookings (transfer, amount) VALUES ($1, $2)', [transfer.id, transfer.amount]);
    }
    if (mistake === 'publish-before-commit') await announce(db, transfer, publish);
    await db.query('COMMIT');
    if (mistake !== 'publish-before-commit') await announce(db, transfer, publish);
  } catch (err) {
    db.release(err); // closes the connection, which rolls back
    throw err;
  }
  db.release();
  if (mistake !== 'ack-before-commit') await ack();
}

async function isNew(db, { id }) {
  const mark = () => db.query('INSERT INTO handled (transfer) VALUES ($1) ON CONFLICT DO NOTHING', [id]);
  if (mistake === 'no-deduplication') return mark().then(() => true);
  if (mistake === 'check-then-act') {
    const seen = await db.query('SELECT 1 FROM handled WHERE transfer = $1', [id]);
    return seen.rowCount === 0 && mark().then(() => true);
  }
  return (await mark()).rowCount === 1;
}

// announce publishes the event at least once: after a crash, the next delivery finds it not yet announced.
async function announce(db, { id }, publish) {
  const { rows } = await db.query(
    'SELECT b.id FROM bookings b JOIN handled h USING (transfer) WHERE transfer = $1 AND NOT announced', [id]);
  if (rows.length === 0) return;
  await publish({ transfer: id, booking: Number(rows[0].id) });
  await db.query('UPDATE handled SET announced = true WHERE transfer = $1', [id]);
}

module.exports = { handle };
