// Requests that work only once, or a few times. HABIT adds something that makes it hard to go back to the first state,
// and BROKEN=1 takes the protection of each route away.
const http = require('http');
const { randomUUID } = require('crypto');
const { Pool } = require('pg');

const habit = process.env.HABIT, broken = process.env.BROKEN === '1';
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
const redis = process.env.REDIS_URL && new (require('ioredis'))(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on('error', () => {});
const queue = habit === 'job' && new (require('bullmq').Queue)('refunds', { connection: redis }).on('error', () => {});
const remembered = new Map();
let requests = 0;

/** @typedef {[number, object]} Answer */

/** @param {(db: import('pg').PoolClient) => Promise<Answer>} work */
async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const answer = await work(db);
    await db.query(answer[0] < 300 ? 'COMMIT' : 'ROLLBACK');
    db.release();
    return answer;
  } catch (error) {
    db.release(true);
    throw error;
  }
}

/** @param {string} invoice */
async function chargeFee(invoice) {
  const answer = await fetch('https://api.stripe.com/v1/payment_intents', {
    method: 'POST', body: new URLSearchParams({ amount: '100', currency: 'eur' }), signal: AbortSignal.timeout(2000),
    headers: { Authorization: 'Bearer sk_test_made_up', 'Idempotency-Key': `fee-${invoice}` },
  });
  if (!(await answer.json()).id) throw new Error('no payment');
}

/** @param {string} id */
const refund = (id) => transaction(async (db) => {
  const [invoice] = (await db.query(`SELECT * FROM invoices WHERE id = $1 ${broken ? '' : 'FOR UPDATE'}`, [id])).rows;
  if (invoice?.status !== 'paid') return [409, { error: 'not refundable' }];
  if (habit === 'stripe') await chargeFee(id);
  await db.query('UPDATE wallets SET cents = cents + $1 WHERE id = 1', [invoice.cents]);
  await db.query("UPDATE invoices SET status = 'refunded' WHERE id = $1", [id]);
  return [200, { id, status: 'refunded' }];
});

/** An event about an unknown invoice is only noted. @param {string} event @param {string} invoice */
const credit = (event, invoice) => transaction(async (db) => {
  const known = broken && (await db.query('SELECT 1 FROM events WHERE id = $1', [event])).rowCount;
  const noted = (await db.query('INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING', [event])).rowCount;
  if (broken ? !known : noted) await db.query('UPDATE wallets SET cents = wallets.cents + i.cents FROM invoices i WHERE i.id = $1', [invoice]);
  return [200, { received: true }];
});

/** The wallet has enough for two payouts, and an order needs nothing. */
const claimed = {
  '/payouts': 'UPDATE wallets SET cents = cents - 4000 WHERE cents >= 4000',
  '/orders': 'INSERT INTO orders (cents) VALUES (4000)',
};

/** A claim lasts for CLAIM, or else for a second. @param {string} key @param {string} work @returns {Promise<Answer>} */
async function claimAndDo(key, work) {
  const owner = randomUUID();
  const claim = await pool.query(`INSERT INTO claims VALUES ($1, $2, now() + $3) ON CONFLICT (key)
    DO UPDATE SET owner = $2, until = excluded.until WHERE NOT claims.done AND claims.until < now()`,
  [key, owner, process.env.CLAIM ?? '1s']);
  if (!claim.rowCount) {
    const [{ done }] = (await pool.query('SELECT done FROM claims WHERE key = $1', [key])).rows;
    if (habit === 'slow-refusal') await pool.query('SELECT pg_sleep(0.15)');
    return done ? [201, { paid: 4000 }] : [409, { error: 'in progress' }];
  }
  return transaction(async (db) => {
    const fence = await db.query('UPDATE claims SET done = true WHERE key = $1 AND (owner = $2 OR $3)', [key, owner, broken]);
    if (!fence.rowCount) return [409, { error: 'in progress' }];
    const paid = await db.query(work);
    return paid.rowCount ? [201, { paid: 4000 }] : [402, { error: 'insufficient funds' }];
  });
}

/** @returns {Promise<Answer>} */
async function logIn() {
  const token = habit === 'token' ? String(Date.now() + 8000) : randomUUID();
  if (habit === 'session') await pool.query('INSERT INTO sessions VALUES ($1)', [token]);
  if (habit === 'redis-session') await redis.set(`session:${token}`, 'ann', 'EX', 3600);
  return [200, { token }];
}

/** @param {string} token */
async function isLoggedIn(token) {
  if (habit === 'session') return (await pool.query('UPDATE sessions SET seen_at = now() WHERE token = $1', [token])).rowCount;
  if (habit === 'redis-session') return redis.get(`session:${token}`);
  return habit !== 'token' || Date.now() < Number(token);
}

/** @param {http.IncomingMessage} request @param {Record<string, string>} body @returns {Promise<Answer>} */
async function route({ url, headers }, body) {
  const key = headers['idempotency-key'], [, invoice] = /^\/invoices\/(\w+)\/refund$/.exec(url) ?? [];
  if (url === '/login') return logIn();
  if (!(await isLoggedIn(headers['x-session']))) return [401, { error: 'log in' }];
  if (habit === 'limit' && ++requests > 15) return [429, { error: 'too many requests' }];
  if (habit === 'redis-limit' && (await redis.multi().incr('requests').expire('requests', 3600).exec())[0][1] > 15) return [429, {}];
  if (url === '/events') return credit(body.reference ?? body.invoice, body.invoice);
  if (claimed[url]) return key ? claimAndDo(key, claimed[url]) : [400, { error: 'no key' }];
  if (!invoice) return [404, {}];
  if (queue) return queue.add('refund', { invoice }, { attempts: 9 }).then(() => [202, { queued: true }]);
  const name = { keys: key && key + url, cache: invoice }[habit];
  if (remembered.has(name)) return [409, { error: 'not refundable' }];
  const answer = await refund(invoice);
  if (name && answer[0] === 200) remembered.set(name, true);
  return answer;
}

if (process.argv[2] === 'worker') {
  new (require('bullmq').Worker)('refunds', (job) => refund(job.data.invoice), { connection: redis }).on('error', () => {});
} else {
  http.createServer(async (request, response) => {
    let text = '';
    for await (const part of request) text += part;
    const [status, body] = await (async () => route(request, JSON.parse(text || '{}')))().catch(() => [503, { error: 'try again' }]);
    response.writeHead(status, { 'Content-Type': 'application/json', ...(status === 429 && { 'Retry-After': 3600 }) }).end(JSON.stringify(body));
  }).listen(process.env.PORT, '127.0.0.1');
}
