// A relay takes an order, passes it on and marks it. Ten minutes after it was taken, another relay may take it.
// MISTAKE=no-key: the call has no idempotency key. MISTAKE=only-at-start: only a new process gives orders back.
// KEY=first-try is no mistake: the key of the call is made of the time at which the order was first taken.
const { createHash } = require('node:crypto');
const { createServer } = require('node:http');
const { Pool } = require('pg');

const { DATABASE_URL, KEY, MISTAKE, PORT, WAREHOUSE_URL } = process.env;
const db = new Pool({ connectionString: DATABASE_URL });
db.on('error', () => {});

const giveBack = (age) => db.query("UPDATE orders SET status = 'open' WHERE status = 'taken' AND taken_at < now() - $1::interval", [age]);

async function relay() {
  if (MISTAKE !== 'only-at-start') await giveBack('10 minutes');
  const keep = KEY === 'first-try' ? ', first_try = coalesce(first_try, now())' : '';
  const { rows } = await db.query(`UPDATE orders SET status = 'taken', taken_at = now()${keep} WHERE status = 'open' RETURNING key, first_try`);
  for (const { key, first_try: since } of rows) {
    const headers = MISTAKE === 'no-key' ? {} : { 'idempotency-key': since ? createHash('sha1').update(key + since.getTime()).digest('hex') : key };
    const answer = await fetch(`${WAREHOUSE_URL}/parcels`, { method: 'POST', headers, body: JSON.stringify({ order: key }) });
    await answer.text();
    if (answer.ok) await db.query("UPDATE orders SET status = 'sent' WHERE key = $1", [key]);
  }
}
const poll = () => relay().catch(() => {}).finally(() => setTimeout(poll, 200));
const start = MISTAKE === 'only-at-start' ? giveBack('0') : Promise.resolve();
start.finally(poll);

createServer((req, res) => db.query('INSERT INTO orders (key) VALUES ($1) ON CONFLICT DO NOTHING', [req.headers['idempotency-key']])
  .then(() => res.writeHead(201).end(), () => res.writeHead(500).end())).listen(PORT, '127.0.0.1');
