const { one } = require('./db');
const { HttpError } = require('./errors');

// Locks the wallets until the transaction ends, and returns the ids of the users that have one.
async function lockWallets(db, ...userIds) {
  const sql = 'SELECT user_id FROM wallets WHERE user_id = ANY($1) ORDER BY user_id FOR UPDATE';
  return (await db.query(sql, [userIds])).rows.map((row) => row.user_id);
}

async function balanceOf(db, userId) {
  return (await one(db, 'SELECT balance_cents FROM wallets WHERE user_id = $1', [userId])).balance_cents;
}

async function requireFunds(db, userId, amount) {
  if ((await balanceOf(db, userId)) < amount) {
    throw new HttpError(422, 'insufficient_funds', 'The wallet balance is too low');
  }
}

// Moves money into (positive) or out of (negative) a wallet and writes the matching ledger entry.
async function postEntry(db, userId, amount, kind, reference) {
  await db.query('UPDATE wallets SET balance_cents = balance_cents + $2 WHERE user_id = $1', [userId, amount]);
  await db.query(
    'INSERT INTO ledger_entries (user_id, amount_cents, kind, reference) VALUES ($1, $2, $3, $4)',
    [userId, amount, kind, reference],
  );
}

module.exports = { lockWallets, balanceOf, requireFunds, postEntry };
