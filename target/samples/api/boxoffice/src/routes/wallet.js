const router = require('express').Router();
const { requireUser } = require('../auth');
const { fault } = require('../config');
const { pool, one } = require('../db');
const { invalid, notFound } = require('../errors');
const { idempotent } = require('../idempotency');
const { lockWallets, balanceOf, requireFunds, postEntry } = require('../ledger');
const v = require('../validate');

router.get('/wallet', requireUser, async (req, res) => {
  res.json({ balance_cents: await balanceOf(pool, req.user.id) });
});

router.get('/wallet/entries', requireUser, async (req, res) => {
  const sql = 'SELECT * FROM ledger_entries WHERE user_id = $1 ORDER BY id DESC LIMIT 100';
  res.json({ entries: (await pool.query(sql, [req.user.id])).rows });
});

async function createTransfer(db, req) {
  const from = req.user.id;
  const to = v.integer(req.body.to_user_id, 'to_user_id');
  const amount = v.cents(req.body.amount_cents, 'amount_cents');
  if (to === from) throw invalid('You cannot send money to yourself');

  let found;
  if (fault('overdraft')) {
    await requireFunds(db, from, amount);
    found = await lockWallets(db, from, to);
  } else {
    found = await lockWallets(db, from, to);
    await requireFunds(db, from, amount);
  }
  if (!found.includes(to)) throw notFound('Recipient');

  const transfer = await one(
    db,
    'INSERT INTO transfers (from_user_id, to_user_id, amount_cents) VALUES ($1, $2, $3) RETURNING *',
    [from, to, amount],
  );
  await postEntry(db, from, -amount, 'transfer_out', `transfer:${transfer.id}`);
  await postEntry(db, to, amount, 'transfer_in', `transfer:${transfer.id}`);
  return { status: 201, body: transfer };
}

async function createWithdrawal(db, req) {
  const amount = v.cents(req.body.amount_cents, 'amount_cents');
  const iban = v.text(req.body.iban, 'iban', 15, 34);

  await lockWallets(db, req.user.id);
  await requireFunds(db, req.user.id, amount);
  const withdrawal = await one(
    db,
    'INSERT INTO withdrawals (user_id, amount_cents, iban) VALUES ($1, $2, $3) RETURNING *',
    [req.user.id, amount, iban],
  );
  await postEntry(db, req.user.id, -amount, 'withdrawal', `withdrawal:${withdrawal.id}`);
  return { status: 201, body: withdrawal };
}

router.post('/wallet/transfers', requireUser, idempotent(createTransfer));
router.post('/wallet/withdrawals', requireUser, idempotent(createWithdrawal, { recordSeparately: fault('crash') }));

module.exports = router;
