// A library whose routes each need one more thing from a test. BROKEN=1 adds the mistake that a comment names.
const { createHmac } = require('node:crypto');
const { once } = require('node:events');
const net = require('node:net');
const { text } = require('node:stream/consumers');
const { Pool } = require('pg');

const { BROKEN, REDIS_URL, WEBHOOK_SECRET } = process.env;
const ignore = () => {};
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));
const queue = REDIS_URL && net.connect(new URL(REDIS_URL).port, '127.0.0.1').on('error', ignore).resume(); // it never reconnects

async function stripe(path, fields, key) {
  const answer = await fetch(`https://api.stripe.com/v1/payment_intents${path}`, {
    method: fields ? 'POST' : 'GET', body: fields && new URLSearchParams(fields),
    headers: { Authorization: 'Bearer sk_test_madeup', ...(key && { 'Idempotency-Key': key }) },
  });
  if (!answer.ok) throw new Error(await answer.text());
  return answer.json();
}

async function mail(subject) {
  const server = net.connect(new URL(process.env.SMTP_URL).port, '127.0.0.1');
  const lines = ['HELO library', 'MAIL FROM:<a@example.com>', 'RCPT TO:<b@example.com>', 'DATA', `Subject: ${subject}\r\n\r\n.`];
  server.on('data', () => (lines.length ? server.write(`${lines.shift()}\r\n`) : server.destroy()));
  await once(server, 'close');
}

const routes = {
  ...require('./backlog'),
  ...require('./cards')(stripe),
  ...require('./copies'),
  ...require('./desks'),
  ...require('./gifts'),
  ...require('./meanings'),
  ...require('./orders'),
  ...require('./seen')(pool, queue),

  // It has no key, and each request is meant to open a thread.
  async '/threads'(db, { reader }) {
    return (await db.query('INSERT INTO threads (reader) VALUES ($1) RETURNING id', [reader])).rows[0];
  },

  // It remembers only the last key of each reader, so a retry after the next request is executed again.
  async '/renewals'(db, { reader }, key) {
    await db.query(`WITH noted AS (INSERT INTO notes VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET reader = $2 WHERE notes.reader <> $2 RETURNING id)
      INSERT INTO threads (reader) SELECT id FROM noted`, [reader, key]);
    return {};
  },

  // Each request opens a thread, long after its answer.
  async '/reminders'(db, { reader }) {
    setTimeout(() => pool.query('INSERT INTO threads (reader) VALUES ($1)', [reader]).catch(ignore), 600_000);
    return {};
  },

  // Its timer writes nothing.
  async '/searches'() {
    setTimeout(ignore, 600_000);
    return {};
  },

  // The job or the mail follows the commit, so a failure loses it.
  async '/passes'(db, body, key) {
    if (!key) return null;
    const { rowCount } = await db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
    if (rowCount) await (queue ? queue.write(`RPUSH to_print ${key}\r\n`) : mail('Your pass'));
    return (await db.query('SELECT id FROM passes WHERE token = $1', [key])).rows[0];
  },

  // The mail follows the commit, and each retry is told that the name is taken.
  async '/members'(db, { reader }) {
    const { rowCount } = await db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [reader]);
    if (!rowCount) return { status: 409, error: 'this name is taken' };
    await mail('Confirm your address');
    return { status: 201 };
  },

  // Broken: each of two notices about one fine sends the receipt.
  async '/notices'(db, { what, about }) {
    const { rows: [fine] } = await db.query(what === 'ANNOUNCED'
      ? "UPDATE fines SET state = $1 WHERE number = $2 AND state = 'open' RETURNING id"
      : 'UPDATE fines SET state = $1, paid = true WHERE number = $2 AND NOT paid RETURNING id', [what, about]);
    if (fine && (BROKEN || what === 'ANNOUNCED')) await mail(`Your fine ${about}`);
    return {};
  },

  // Broken: a retry forgets the intent of the first attempt.
  async '/loans/4/pay'(db) {
    await db.query('SELECT pg_advisory_lock(4)');
    const { rows: [loan] } = await db.query('SELECT * FROM loans');
    if (loan.state === 'open') {
      const intent = await (loan.intent && !BROKEN ? stripe(`/${loan.intent}`) : stripe('', { amount: 300, currency: 'eur' }));
      await db.query('UPDATE loans SET intent = $1', [intent.id]);
      if (intent.status !== 'succeeded') await stripe(`/${intent.id}/confirm`, { payment_method: 'pm_card_visa' });
      await db.query("UPDATE loans SET state = 'paid'");
    }
    await db.query('SELECT pg_advisory_unlock(4)');
    return { paid: true };
  },

  // The call is repeated as an SDK does. If that fails too, the fee counts as declined, although it may be paid.
  async '/fees'(db, body, key) {
    if (!key) return null;
    const pay = () => stripe('', { amount: 300, currency: 'eur', payment_method: 'pm_card_visa', confirm: true }, key);
    const find = async () => (await db.query('SELECT paid FROM fees WHERE token = $1', [key])).rows[0];
    await db.query('SELECT pg_advisory_lock(5)');
    if (!await find()) await db.query('INSERT INTO fees VALUES ($1, $2)', [key, Boolean(await pay().catch(pay).catch(ignore))]);
    await db.query('SELECT pg_advisory_unlock(5)');
    return (await find()).paid ? {} : null;
  },

  // Each step takes the books from the shelf.
  async '/loans/4'(db, { from, to }) {
    await db.query('BEGIN');
    const { rowCount } = await db.query('UPDATE loans SET state = $2 WHERE state = $1', [from, to]);
    if (rowCount) await db.query('UPDATE shelves SET books = books - 3');
    await db.query('COMMIT');
    return { to };
  },

  // Two different notes of a reader may each open a thread. The last event wins.
  async '/events'(db, { id, reader, state }) {
    await db.query('BEGIN');
    const { rowCount } = await db.query('INSERT INTO notes VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, reader]);
    if (rowCount && state) await db.query('UPDATE loans SET state = $1', [state]);
    if (rowCount && !state) await db.query('INSERT INTO threads (reader) SELECT $1 WHERE NOT EXISTS (TABLE threads)', [reader]);
    await db.query('COMMIT');
    return { id };
  },
};

require('node:http').createServer(async (request, response) => {
  let db;
  try {
    const body = await text(request);
    if (!routes[request.url]) return response.writeHead(404).end();
    const signature = () => `sha256=${createHmac('sha256', WEBHOOK_SECRET).update(body).digest('hex')}`;
    if (request.url === '/events' && request.headers['x-hub-signature-256'] !== signature()) return response.writeHead(401).end();
    db = await pool.connect();
    const answer = await routes[request.url](db, JSON.parse(body || '{}'), request.headers['idempotency-key'], request.headers['x-reader'], body);
    db.release();
    const { status = 200, headers, ...fields } = answer ?? { status: 400 };
    response.writeHead(status, { 'Content-Type': 'application/json', ...headers }).end(JSON.stringify(fields));
  } catch (error) {
    db?.release(error);
    response.writeHead(500).end();
  }
}).listen(process.env.PORT, '127.0.0.1');
