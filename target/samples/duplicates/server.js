// A shop whose duplicates have no Idempotency-Key. With BROKEN=1, each part has its usual mistake.
const { randomBytes, randomUUID } = require('node:crypto');
const { createServer } = require('node:http');
const { buffer } = require('node:stream/consumers');
const { Pool } = require('pg');

const { BROKEN: broken, DATABASE_URL, PORT, SMTP_URL, STRIPE_URL, WEBHOOK_SECRET } = process.env;
const Stripe = (WEBHOOK_SECRET || STRIPE_URL) && require('stripe');
const mailer = SMTP_URL && require('nodemailer').createTransport(SMTP_URL);
const db = new Pool({ connectionString: DATABASE_URL });
db.on('error', () => {}).on('connect', (c) => c.on('error', () => {}));

async function transaction(work) {
  const c = await db.connect();
  try {
    await c.query('BEGIN');
    const result = await work(c);
    await c.query('COMMIT');
    c.release();
    return result;
  } catch (e) {
    c.release(true);
    throw e;
  }
}

async function recordPayment(event) {
  const { id, invoice = id } = event.data.object;
  if (broken) { // knows events instead of payments, and looks before it writes
    if ((await db.query('SELECT FROM events WHERE id = $1', [event.id])).rowCount) return;
    await db.query('INSERT INTO payments (invoice) VALUES ($1)', [invoice]);
    return db.query('INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING', [event.id]);
  }
  return db.query(`WITH first AS (INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
    INSERT INTO payments (invoice) SELECT id FROM first`, [invoice]);
}

function changePlan({ data: { object: s } }) {
  return db.query(`INSERT INTO plans VALUES ($1, $2, $3) ON CONFLICT (subscription) DO UPDATE SET plan = $2, revision = $3
    ${broken ? '' : 'WHERE plans.revision < $3'}`, [s.id, s.plan, s.revision]);
}

function stripe() {
  const { hostname: host, port } = new URL(STRIPE_URL);
  return new Stripe('sk_test_example', { host, port, protocol: 'http', telemetry: false });
}

// A refund is booked by its request, or by its event if it was made in Stripe's dashboard.
const bookRefund = (refund, look) => transaction(async (c) => {
  await c.query('SELECT pg_advisory_xact_lock(hashtext($1))', [refund.id]);
  if (look && (await c.query('SELECT FROM refunds WHERE refund = $1', [refund.id])).rowCount) return;
  await c.query('INSERT INTO refunds (refund, amount) VALUES ($1, $2)', [refund.id, refund.amount]);
});

const send = (to) => mailer.sendMail({ from: 'shop@example.test', to, subject: 'Your receipt', text: 'Thank you.' });
const addReceipt = (to) => db.query('INSERT INTO receipts VALUES ($1) ON CONFLICT DO NOTHING', [to]);

// Each route returns status, body and headers.
const routes = {
  async 'POST /webhooks/stripe'(req, body) {
    let event;
    try {
      event = Stripe.webhooks.constructEvent(body, req.headers['stripe-signature'], WEBHOOK_SECRET);
    } catch {
      return [400, 'invalid signature'];
    }
    if (event.type === 'refund.created') await bookRefund(event.data.object, true);
    else await (event.type === 'customer.subscription.updated' ? changePlan : recordPayment)(event);
    return [200];
  },

  async 'GET /cart'() {
    const [id, csrf] = [randomUUID(), `+${randomBytes(16).toString('base64')}`];
    await db.query('INSERT INTO carts VALUES ($1, $2)', [id, csrf]);
    const page = `<form method=post action=checkout><input type=hidden name=csrf value="${csrf}"><input name=note></form>`;
    return [200, page, { 'set-cookie': `cart=${id}; HttpOnly; Secure` }];
  },

  async 'POST /checkout'(req, body) {
    const form = await new Response(body, { headers: req.headers }).formData();
    const id = /cart=([\w-]+)/.exec(req.headers.cookie)?.[1];
    return transaction(async (c) => {
      const [cart] = (await c.query(`SELECT * FROM carts WHERE id = $1 ${broken ? '' : 'FOR UPDATE'}`, [id])).rows;
      if (cart?.csrf !== form.get('csrf')) return [403, 'invalid CSRF token'];
      if (cart.paid) return [422, 'already paid'];
      await c.query('INSERT INTO orders (note) VALUES ($1)', [form.get('note')]);
      await c.query('UPDATE carts SET paid = true WHERE id = $1', [id]);
      return [303, '', { location: '/thanks' }];
    });
  },

  // The page to which a customer returns. Without a key of ours, the SDK makes a new one for each call.
  async 'GET /return'(req, body, query) {
    const order = query.get('order');
    const once = (step) => (broken ? undefined : { idempotencyKey: `${step}-${order}` });
    if ((await db.query('SELECT FROM events WHERE id = $1', [order])).rowCount) return [200];
    const payment = { amount: 900, currency: 'eur', payment_method: 'pm_card_visa', confirm: true, metadata: { order } };
    const intent = await stripe().paymentIntents.create(payment, once('pay'));
    await stripe().refunds.create({ payment_intent: intent.id, amount: 100, metadata: { order } }, once('discount'));
    await db.query('INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING', [order]);
    return [200];
  },

  // The broken one takes for granted that the answer to its call comes before the event.
  async 'POST /refunds'(req, body) {
    const key = req.headers['idempotency-key'];
    const refund = await stripe().refunds.create(JSON.parse(body), { idempotencyKey: key });
    await bookRefund(refund, !broken || refund.lastResponse.headers['idempotent-replayed']);
    return [201, refund.id];
  },

  // At most one mail.
  async 'POST /receipts'(req, body) {
    const { to } = JSON.parse(body);
    if ((await addReceipt(to)).rowCount) await send(to).catch(() => broken && send(to));
    return [201];
  },

  // At least one mail.
  async 'POST /tickets'(req, body) {
    const { to } = JSON.parse(body);
    await transaction(async (c) => {
      if (!(await c.query('INSERT INTO events VALUES ($1) ON CONFLICT DO NOTHING', [to])).rowCount) return;
      await (broken ? send(to).catch(() => {}) : send(to));
    });
    return [200];
  },

  // Leaves the mail to the job.
  async 'POST /receipts/later'(req, body) {
    await addReceipt(JSON.parse(body).to);
    return [202];
  },
};

// Every process runs the job, at the same times of the clock.
async function sendReceipts() {
  const due = broken ? 'SELECT address FROM receipts WHERE NOT sent' : 'UPDATE receipts SET sent = true WHERE NOT sent RETURNING address';
  await Promise.all((await db.query(due)).rows.map(async ({ address }) => {
    await send(address);
    if (broken) await db.query('UPDATE receipts SET sent = true WHERE address = $1', [address]);
  }));
}
const every = (ms, job) => setTimeout(() => job().catch(console.error).finally(() => every(ms, job)), ms - (Date.now() % ms));
if (process.env.JOB_EVERY_MS) every(Number(process.env.JOB_EVERY_MS), sendReceipts);

const server = createServer(async (req, res) => {
  const url = new URL(req.url, 'http://shop');
  const route = routes[`${req.method} ${url.pathname}`] ?? (() => [404]);
  const [status, body, headers] = await buffer(req).then((sent) => route(req, sent, url.searchParams)).catch((e) => [500, e.message]);
  res.writeHead(status, headers).end(body);
});

// `node server.js send-receipts` is the job as a command for cron.
if (process.argv[2] === 'send-receipts') sendReceipts().catch(console.error).finally(() => db.end());
else server.listen(PORT, '127.0.0.1');
