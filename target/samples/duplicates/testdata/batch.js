// A correct service whose job bills all open orders in one transaction. A large batch is slow.
const { createServer } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const db = new Pool({ connectionString: process.env.DATABASE_URL });

async function bill() {
  const tx = await db.connect();
  await tx.query('BEGIN');
  const { rows } = await tx.query('UPDATE orders SET billed = true WHERE NOT billed RETURNING key');
  for (const { key } of rows) {
    await tx.query('INSERT INTO invoices (key) VALUES ($1)', [key]);
    if (rows.length > 3) await sleep(600);
  }
  await tx.query('COMMIT');
  tx.release();
  setTimeout(bill, 500);
}
bill();

createServer(async (req, res) => {
  await db.query('INSERT INTO orders (key) VALUES ($1) ON CONFLICT DO NOTHING', [req.headers['idempotency-key']]).catch(() => {});
  res.writeHead(202).end();
}).listen(process.env.PORT, '127.0.0.1');
