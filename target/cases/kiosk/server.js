// A kiosk. LEVEL is the isolation level of its transactions.
const { Pool } = require('pg');

const { LEVEL = 'READ COMMITTED' } = process.env;
const ignore = () => {};
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));

// It runs its work again after a conflict or a deadlock.
async function transaction(work) {
  const db = await pool.connect();
  for (let tries = 3; ; tries--) {
    try {
      await db.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);
      await work(db);
      await db.query('COMMIT');
      return db.release();
    } catch (error) {
      await db.query('ROLLBACK').catch(ignore);
      if (tries > 0 && error.code?.startsWith('40')) continue;
      db.release(error);
      throw error;
    }
  }
}

const routes = {
  '/tickets': (key) => pool.query('INSERT INTO tickets VALUES ($1) ON CONFLICT DO NOTHING', [key]),

  // The event is forgotten once it is handled. So a transaction whose commit has lost a conflict makes no wallet.
  '/members'(key) {
    let events = ['joined'];
    return transaction(async (db) => {
      const { rowCount } = await db.query('INSERT INTO members VALUES ($1) ON CONFLICT DO NOTHING', [key]);
      if (rowCount && events.length) await db.query('INSERT INTO wallets VALUES ($1)', [key]);
      events = [];
    });
  },
};

require('node:http').createServer(async (request, response) => {
  const key = request.headers['idempotency-key'];
  if (!routes[request.url] || !key) return response.writeHead(400).end();
  response.writeHead(await routes[request.url](key).then(() => 201, () => 500)).end();
}).listen(process.env.PORT, '127.0.0.1');
