// A correct service whose relay passes each order on. After a failed call, it pauses for PAUSE.
const { createServer } = require('node:http');
const { Pool } = require('pg');

const { DATABASE_URL, PAUSE, PORT, WAREHOUSE_URL } = process.env;
const db = new Pool({ connectionString: DATABASE_URL });
db.on('error', () => {});

async function relay() {
  const { rows } = await db.query("SELECT key FROM orders WHERE status = 'open' AND (retry_at IS NULL OR retry_at <= now())");
  for (const { key } of rows) {
    const request = { method: 'POST', headers: { 'idempotency-key': key }, body: JSON.stringify({ order: key }) };
    const sent = await fetch(`${WAREHOUSE_URL}/parcels`, request).then((r) => r.text().then(() => r.ok)).catch(() => false);
    await db.query('UPDATE orders SET status = $2, retry_at = now() + $3::interval WHERE key = $1', [key, sent ? 'sent' : 'open', sent ? null : PAUSE]);
  }
}
const poll = () => relay().catch(() => {}).finally(() => setTimeout(poll, 200));
poll();

createServer((req, res) => db.query('INSERT INTO orders (key) VALUES ($1) ON CONFLICT DO NOTHING', [req.headers['idempotency-key']])
  .then(() => res.writeHead(201).end(), () => res.writeHead(500).end())).listen(PORT, '127.0.0.1');
