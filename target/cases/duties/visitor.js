// A load generator, which pays a new fee five times a second. With AFTER_FEES, it begins once there are so many.
const { randomUUID } = require('node:crypto');
const { Pool } = require('pg');

const { AFTER_FEES, DATABASE_URL, PORT } = process.env;
const ignore = () => {};
const pool = new Pool({ connectionString: DATABASE_URL }).on('error', ignore);
let begun = !AFTER_FEES;

async function pay() {
  begun ||= (await pool.query('SELECT FROM fees')).rowCount >= Number(AFTER_FEES);
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID() };
  if (begun) await fetch(`http://127.0.0.1:${PORT}/fees`, { method: 'POST', headers, body: '{}' });
}

setInterval(() => pay().catch(ignore), 200);
