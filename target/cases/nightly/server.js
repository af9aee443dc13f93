// Each night, a job of LIBRARY pays the sales out. Broken: it reads them first, so two processes both pay.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const ignore = () => {};
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', ignore).on('connect', (client) => client.on('error', ignore));

async function payOut() {
  if (!process.env.BROKEN) {
    await db.query('WITH due AS (UPDATE sales SET paid = true WHERE NOT paid RETURNING id, cents) INSERT INTO payouts (sale, cents) TABLE due');
    return;
  }
  for (const { id, cents } of (await db.query('SELECT id, cents FROM sales WHERE NOT paid')).rows) {
    await db.query('INSERT INTO payouts (sale, cents) VALUES ($1, $2)', [id, cents]);
    await db.query('UPDATE sales SET paid = true WHERE id = $1', [id]);
  }
}

const schedule = {
  cron: ({ CronJob }, pattern, job) => CronJob.from({ cronTime: pattern, onTick: job, start: true }),
  'node-cron': (library, pattern, job) => library.schedule(pattern, job),
  'node-schedule': (library, pattern, job) => library.default.scheduleJob(pattern, job),
}[process.env.LIBRARY];
const farFromNow = (new Date().getHours() + 12) % 24;
schedule(await import(process.env.LIBRARY), `0 ${farFromNow} * * *`, () => payOut().catch(ignore));

createServer(async (request, response) => {
  const key = request.headers['idempotency-key'];
  if (request.url !== '/sales' || !key) return response.writeHead(400).end();
  try {
    await db.query('INSERT INTO sales (token, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, (await json(request)).cents]);
    return response.writeHead(201).end('{}');
  } catch {
    return response.writeHead(500).end();
  }
}).listen(process.env.PORT, '127.0.0.1');
