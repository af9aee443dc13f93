// Routes that take from a limited number: through a job of packer.js, or at once.
const { randomUUID } = require('node:crypto');

let seen = []; // the orders at the previous request to this process
let hasFailed = false;

// True once: for the first new request that finds an order gone, and a new one packed.
async function failsOnce(db, key) {
  const before = seen;
  const { rows } = await db.query('SELECT token, packed FROM orders');
  const has = (orders, token) => orders.some((order) => order.token === token);
  const wentBack = before.some(({ token }) => !has(rows, token));
  const followsAnother = rows.some(({ token, packed }) => packed && !has(before, token));
  const fails = !hasFailed && !has(rows, key) && wentBack && followsAnother;
  seen = rows;
  hasFailed ||= fails;
  return fails;
}

module.exports = {
  async '/orders'(db, body, key) {
    if (!key) return null;
    if (process.env.FLAKY && await failsOnce(db, key)) return { status: 500 };
    await db.query(`WITH made AS (INSERT INTO orders (token, grams) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING token)
      INSERT INTO outbox SELECT token FROM made`, [key, body.grams]);
    return { key };
  },

  // Each visit takes five seats of a course while there are any. It succeeds in either case.
  async '/visits'(db, body, key) {
    if (!key) return null;
    await db.query(`WITH made AS (INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
      UPDATE courses SET taken = taken + 5 FROM made WHERE taken < $2`, [key, process.env.FULL_AT]);
    return { key };
  },

  // It looks for the key after its lock. LOOKS=early does so before the lock, and LOOKS=late after the limit.
  async '/withdrawals'(db, body, key) {
    if (!key) return null;
    const { LOOKS, REFUSAL = 402 } = process.env;
    const isKnown = async () => (await db.query('SELECT FROM passes WHERE token = $1', [key])).rowCount;
    if (LOOKS === 'early' && await isKnown()) return { key };
    await db.query('BEGIN');
    const { rows: [shelf] } = await db.query('SELECT books FROM shelves WHERE id = 9 FOR UPDATE');
    const refused = shelf.books < 3 && (LOOKS || !await isKnown());
    if (!refused) {
      const { rowCount } = await db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
      if (rowCount) await db.query('UPDATE shelves SET books = books - 3 WHERE id = 9');
    }
    await db.query('COMMIT');
    return refused ? { status: Number(REFUSAL), error: 'too few books', trace: randomUUID() } : { key };
  },
};
