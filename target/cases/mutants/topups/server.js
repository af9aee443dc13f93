import express from 'express';
import Stripe from 'stripe';
import {
  demand, keyOf, one, pool, positive, serve, transaction, transactionUnless, uniqueIndexUnless, without,
} from '../lib/service.js';

const SAFE_TO_RETRY_MS = 23 * 60 * 60 * 1000; // Stripe may forget a key after 24 hours.
const url = process.env.STRIPE_URL && new URL(process.env.STRIPE_URL);
const address = url ? { host: url.hostname, port: url.port, protocol: url.protocol.slice(0, -1) } : {};
const stripe = new Stripe(process.env.STRIPE_SECRET_KEY, address);

async function open(db, key, { sim, amount, payment_method: method }) {
  const find = () => one(db, 'SELECT * FROM topups WHERE sim = $1 AND idempotency_key = $2', [sim, key]);
  const create = () => one(db, `INSERT INTO topups (idempotency_key, sim, amount, payment_method)
    SELECT $1, id, $3, $4 FROM sims WHERE id = $2 ON CONFLICT DO NOTHING RETURNING *`, [key, sim, amount, method]);
  const topup = (await find()) ?? (await create()) ?? (await find());
  demand(topup, 404, 'no such SIM');
  demand(topup.amount === amount && topup.payment_method === method, 422, 'the key belongs to another top-up');
  return topup;
}

// Gives the payment intent, or null if it was refused. Throws if the outcome is unknown.
async function charge(topup) {
  demand(Date.now() - topup.created_at < SAFE_TO_RETRY_MS, 409, 'this top-up must be reconciled by support');
  try {
    const intent = await stripe.paymentIntents.create({
      amount: topup.amount,
      currency: 'eur',
      payment_method: topup.payment_method,
      allowed_payment_method_types: ['card'],
      confirm: true,
      error_on_requires_action: true,
      metadata: { topup: topup.id },
    }, { idempotencyKey: without('provider-key') ? undefined : `topup-${topup.id}` });
    demand(intent.status === 'succeeded', 503, 'the payment is not complete');
    return intent;
  } catch (error) {
    const refused = error.type === 'StripeCardError' || ['payment_method', 'amount'].includes(error.param);
    if (refused || without('decline-check')) {
      return null;
    }
    throw error;
  }
}

async function settle(db, topup, intent) {
  const condition = without('conditional-update') ? '' : "AND status = 'pending'";
  const settled = await one(db, `UPDATE topups SET status = $2, payment_intent = $3
    WHERE id = $1 ${condition} RETURNING *`, [topup.id, intent ? 'paid' : 'declined', intent?.id]);
  if (settled && intent) {
    await db.query('UPDATE sims SET credit = credit + $2 WHERE id = $1', [topup.sim, topup.amount]);
  }
  return settled ?? one(db, 'SELECT * FROM topups WHERE id = $1', [topup.id]);
}

async function topUp(key, body, outer) {
  const topup = await open(outer ?? pool, key, body);
  if (topup.status !== 'pending') {
    return topup;
  }
  const intent = await charge(topup);
  return outer ? settle(outer, topup, intent) : transactionUnless('transaction', (db) => settle(db, topup, intent));
}

const app = express();
app.post('/topups', express.json(), async (req, res) => {
  const key = keyOf(req);
  const body = req.body ?? {};
  demand(positive(body.sim) && positive(body.amount), 400, 'send a sim and an amount');
  demand(typeof body.payment_method === 'string' && body.payment_method, 400, 'send a payment_method');
  const topup = await (without('commit-before-call') ? transaction((db) => topUp(key, body, db)) : topUp(key, body));
  res.status(topup.status === 'paid' ? 201 : 402).json({ id: topup.id, status: topup.status, amount: topup.amount });
});

await uniqueIndexUnless('unique-index', 'topups_key', 'topups (sim, idempotency_key)');
serve(app);
