// Packs the orders of orders.js: through BullMQ if there is a QUEUE_URL, and otherwise straight from the outbox.
// TAKES names what an order needs. BROKEN=1 reads that without a lock. BROKEN=check does so only to see whether enough is left.
// AT_ONCE is the number of jobs in one process. With SLOW=1, the relay reads a row at once, and queues it a moment later.
// With EXITS=1, it exits when a transaction loses its connection.
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const { AT_ONCE = 1, BROKEN, EXITS, QUEUE_URL, SLOW, TAKES = 'books' } = process.env;
const ignore = () => {};
const exit = () => process.exit(1);
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));

async function transaction(work) {
  const db = await pool.connect();
  if (EXITS) db.on('error', exit);
  try {
    await db.query('BEGIN');
    await work(db);
    await db.query('COMMIT');
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  } finally {
    db.off('error', exit);
  }
}

const lock = BROKEN ? '' : 'FOR UPDATE';
const takes = {
  async books(db) {
    const { rows: [shelf] } = await db.query(`SELECT books FROM shelves WHERE id = 9 ${lock}`);
    if (AT_ONCE > 1) await sleep(30); // so that the jobs of one process overlap
    if (shelf.books < 3) return;
    if (BROKEN === 'check') await db.query('UPDATE shelves SET books = books - 3 WHERE id = 9');
    else await db.query('UPDATE shelves SET books = $1 WHERE id = 9', [shelf.books - 3]);
  },

  // Only the code knows the limit.
  async seats(db) {
    const { rows: [course] } = await db.query(`SELECT taken FROM courses WHERE id = 1 ${lock}`);
    if (course.taken + 5 <= 700000) await db.query('UPDATE courses SET taken = taken + 5 WHERE id = 1');
  },

  // A constraint lets neither number change alone.
  async boxes(db) {
    const { rows: [pile] } = await db.query(`SELECT * FROM piles WHERE id = 1 ${lock}`);
    await db.query('UPDATE piles SET spare = $1, used = $2 WHERE id = 1', [pile.spare - 2, pile.used + 2]);
  },

  // The limit of the books is always guarded.
  async both(db) {
    await takes.seats(db);
    await db.query('UPDATE shelves SET books = books - 3 WHERE id = 9 AND books >= 3');
  },

  async locker(db, token) {
    const { rows } = await db.query(`SELECT id FROM lockers WHERE token IS NULL ORDER BY id LIMIT 1 ${lock && `${lock} SKIP LOCKED`}`);
    if (rows.length) await db.query('UPDATE lockers SET token = $1 WHERE id = $2', [token, rows[0].id]);
  },

  // It has no lock.
  async freight(db, token) {
    const { rows: [{ sum }] } = await db.query('SELECT coalesce(sum(grams), 0) AS sum FROM parcels');
    await db.query('INSERT INTO parcels SELECT grams FROM orders WHERE token = $1 AND grams <= $2', [token, 900000 - sum]);
  },

  async pass(db, token) {
    if (lock) await db.query('SELECT pg_advisory_xact_lock(6)');
    const { rows: [{ count }] } = await db.query('SELECT count(*) FROM passes');
    if (count < 12) await db.query('INSERT INTO passes (token) VALUES ($1)', [token]);
  },
};

async function pack(db, token) {
  if (!(await db.query('SELECT FROM orders WHERE token = $1', [token])).rowCount) throw new Error('no such order');
  const { rowCount } = await db.query('UPDATE orders SET packed = true WHERE token = $1 AND NOT packed', [token]);
  if (rowCount) await takes[TAKES](db, token);
}

const packNext = () => transaction(async (db) => {
  const { rows } = await db.query('DELETE FROM outbox WHERE token = (SELECT token FROM outbox LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING token');
  if (rows.length) await pack(db, rows[0].token);
});

function startWorker() {
  const { Queue, Worker } = require('bullmq');
  const connection = { url: QUEUE_URL };
  const queue = new Queue('packing', { connection, defaultJobOptions: { attempts: 5, removeOnComplete: true } }).on('error', ignore);
  new Worker('packing', (job) => transaction((db) => pack(db, job.data.token)), { connection, concurrency: Number(AT_ONCE) }).on('error', ignore);
  return async function relay() {
    for (const { token } of (await pool.query('SELECT token FROM outbox')).rows) {
      if (SLOW) await sleep(60);
      await queue.add('pack', { token });
      await pool.query('DELETE FROM outbox WHERE token = $1', [token]);
    }
  };
}

async function poll(look) {
  await look().catch(ignore);
  setTimeout(poll, SLOW ? 5 : 100, look);
}

poll(QUEUE_URL ? startWorker() : packNext);
