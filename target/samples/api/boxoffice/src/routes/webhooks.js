const crypto = require('node:crypto');
const express = require('express');
const { fault, webhookSecret } = require('../config');
const { transaction } = require('../db');
const { HttpError, invalid, notFound } = require('../errors');
const { lockWallets, postEntry } = require('../ledger');
const v = require('../validate');

const router = express.Router();

function verifiedPayload(req) {
  const raw = req.body ?? '';
  const expected = Buffer.from(`sha256=${crypto.createHmac('sha256', webhookSecret).update(raw).digest('hex')}`);
  const given = Buffer.from(req.get('X-Signature') || '');
  if (given.length !== expected.length || !crypto.timingSafeEqual(given, expected)) {
    throw new HttpError(401, 'bad_signature', 'The signature does not match');
  }
  try {
    return JSON.parse(raw) ?? {};
  } catch {
    throw invalid('The body must be JSON');
  }
}

// The payment provider delivers each event at least once, and keeps trying until it gets a 2xx answer.
router.post('/webhooks/payments', express.raw({ type: '*/*' }), async (req, res) => {
  const event = verifiedPayload(req);
  const id = v.text(event.id, 'id');
  const type = v.text(event.type, 'type');

  await transaction(async (db) => {
    const sql = 'INSERT INTO webhook_events (id, type) VALUES ($1, $2) ON CONFLICT DO NOTHING';
    const seenBefore = (await db.query(sql, [id, type])).rowCount === 0;
    if (seenBefore && !fault('webhook')) return;
    if (type !== 'payment.succeeded') return;

    const userId = v.integer(event.data?.user_id, 'data.user_id');
    const amount = v.cents(event.data?.amount_cents, 'data.amount_cents');
    if (!(await lockWallets(db, userId)).length) throw notFound('User');
    await postEntry(db, userId, amount, 'top_up', `payment:${id}`);
  });
  res.json({ received: true });
});

module.exports = router;
