// A worker. With QUEUE_URL it waits for jobs of BullMQ, which no route queues. With EVERY it books the tickets after
// so many ms, and books one again if it cannot remove it.
const { Pool } = require('pg');

const { EVERY, QUEUE_URL } = process.env;
const ignore = () => {};
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', ignore);

async function book() {
  for (const { token } of (await pool.query('SELECT token FROM tickets')).rows) {
    await pool.query('UPDATE tills SET cents = cents + 300');
    await pool.query('DELETE FROM tickets WHERE token = $1', [token]);
  }
}

if (QUEUE_URL) {
  const { Worker } = require('bullmq');
  new Worker('reports', async () => {}, { connection: { url: QUEUE_URL } }).on('error', ignore);
}
if (EVERY) setInterval(() => book().catch(ignore), Number(EVERY));
