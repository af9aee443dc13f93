// Routes whose mistake needs a late retry, a timer, a time to live, or a real answer of a provider.
const { BROKEN, REMINDS, SWEEPS } = process.env;

const isNew = async (db, key) => (await db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [key])).rowCount;

module.exports = (pool, queue) => {
  // Each hour it books the fees that are ten minutes old. BROKEN does not claim them.
  const book = () => pool.query(`SELECT token FROM open_fees WHERE NOT paid`).then(async ({ rows }) => {
    for (const { token } of rows) {
      await pool.query(`WITH taken AS (UPDATE open_fees SET paid = true WHERE token = $1 AND (NOT paid OR $2) AND at < now() - interval '10 min' RETURNING 1)
        INSERT INTO parcels SELECT 250 FROM taken`, [token, Boolean(BROKEN)]);
    }
  }).catch(console.error);
  const due = Date.now() + 3_600_000;
  if (SWEEPS === 'by the clock') setInterval(() => Date.now() > due && book(), 10_000);
  else if (SWEEPS) setInterval(book, 3_600_000);

  // Each hour it opens a thread about each open fee, and marks that fee. BROKEN does not claim them.
  const remind = async () => {
    for (const { token } of (await pool.query('SELECT token FROM open_fees WHERE NOT paid')).rows) {
      const { rowCount } = await pool.query('UPDATE open_fees SET paid = true WHERE token = $1 AND (NOT paid OR $2)', [token, Boolean(BROKEN)]);
      if (rowCount) await pool.query('INSERT INTO threads (reader) VALUES ($1)', [token]);
    }
  };
  if (REMINDS) setInterval(() => remind().catch(console.error), 3_600_000);

  return {
    async '/open-fees'(db, body, key) {
      await db.query('INSERT INTO open_fees VALUES ($1) ON CONFLICT DO NOTHING', [key]);
      return {};
    },

    // BROKEN remembers only the latest key of the shelf.
    async '/returns'(db, body, key) {
      await db.query('BEGIN');
      await db.query('SELECT FROM shelves FOR UPDATE');
      const isLatest = async () => !(await db.query('UPDATE loans SET intent = $1 WHERE intent IS DISTINCT FROM $1', [key])).rowCount;
      if (BROKEN ? !await isLatest() : await isNew(db, key)) await db.query('UPDATE shelves SET books = books + 3');
      await db.query('COMMIT');
      return {};
    },

    // BROKEN puts a duplicate aside for a minute, and then does its work.
    async '/put-aside'(db, body, key) {
      const work = () => pool.query('INSERT INTO parcels VALUES (250)').catch(console.error);
      if (!await isNew(db, key)) setTimeout(() => BROKEN && work(), 60_000);
      return {};
    },

    // BROKEN adds a week to the card for each attempt. Otherwise each one renews it.
    async '/cards'(db, body, key) {
      await isNew(db, key);
      const more = BROKEN ? "math.max(redis.call('TTL', 'card'), 0)" : 0;
      queue.write(`EVAL "redis.call('SET', 'card', 'valid', 'EX', ${more} + 604800)" 0\r\n`);
      await new Promise((resolve) => queue.once('data', resolve));
      return {};
    },

    // BROKEN looks into the answer, which the test has invented.
    async '/checked-passes'(db, body, key) {
      const answer = await (await fetch('https://register.example/readers/7')).json();
      await isNew(db, key);
      return BROKEN ? { trusted: Boolean(answer.trusted) } : {};
    },

    // It calls Stripe at a local address. BROKEN sends no key.
    async '/local-fees'(db, body, key) {
      const answer = await fetch('http://127.0.0.1:14778/v1/charges', {
        method: 'POST', body: new URLSearchParams({ amount: 300, currency: 'eur', source: 'tok_visa' }),
        headers: { 'Stripe-Version': '2026-09-30', ...(!BROKEN && { 'Idempotency-Key': key }) },
      });
      if (!(await answer.json()).paid) throw new Error('not paid');
      await isNew(db, key);
      return {};
    },
  };
};
