// A checkout that knows nothing of Idemstorm. With BROKEN=1, it does not pass its client's key on to Stripe.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { Pool } = require('pg');
const config = require('./config.json');

const stripe = require('stripe')(config.stripe_key);
const db = new Pool({ connectionString: config.database });
db.on('error', () => {}).on('connect', (c) => c.on('error', () => {}));

async function checkout(key, { amount }) {
  const find = async () => (await db.query('SELECT id, payment FROM orders WHERE key = $1', [key])).rows[0];
  const known = await find();
  if (known) return known;
  const payment = await stripe.paymentIntents.create(
    { amount, currency: 'eur', payment_method: 'pm_card_visa', confirm: true },
    process.env.BROKEN ? undefined : { idempotencyKey: key },
  );
  await db.query('INSERT INTO orders (key, payment) VALUES ($1, $2) ON CONFLICT (key) DO NOTHING', [key, payment.id]);
  return find();
}

const server = createServer(async (req, res) => {
  const key = req.headers['idempotency-key'];
  const [status, body] = !key ? [400, { error: 'no Idempotency-Key' }] : await json(req)
    .then(async (cart) => [201, await checkout(key, cart)])
    .catch((e) => [e.type === 'StripeIdempotencyError' ? 409 : 500, { error: e.message }]);
  res.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});

db.query('CREATE TABLE IF NOT EXISTS orders (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE, payment text NOT NULL)')
  .then(() => server.listen(config.port));
