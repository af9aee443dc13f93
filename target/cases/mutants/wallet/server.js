import express from 'express';
import { demand, keyOf, one, positive, serve, transactionUnless, uniqueIndexUnless, without } from '../lib/service.js';

function find(db, key, sender) {
  return one(db, 'SELECT * FROM transfers WHERE sender = $1 AND idempotency_key = $2', [sender, key]);
}

function replay(earlier, receiver, amount) {
  if (!without('request-comparison')) {
    demand(earlier.receiver === receiver && earlier.amount === amount, 422, 'the key belongs to another transfer');
  }
  return earlier;
}

async function transfer(db, key, sender, receiver, amount) {
  const earlier = await find(db, key, sender);
  if (earlier) {
    return replay(earlier, receiver, amount);
  }
  // Locking in the order of the ids keeps opposite transfers from a deadlock.
  const lock = without('row-lock') ? '' : 'FOR UPDATE';
  const { rows } = await db.query(`SELECT * FROM accounts WHERE id IN ($1, $2) ORDER BY id ${lock}`,
    [sender, receiver]);
  demand(rows.length === 2, 404, 'no such account');
  const created = await one(db, `INSERT INTO transfers (idempotency_key, sender, receiver, amount)
    VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING *`, [key, sender, receiver, amount]);
  if (!created) {
    return replay(await find(db, key, sender), receiver, amount);
  }
  demand(BigInt(rows.find((row) => row.id === sender).balance) >= amount, 402, 'insufficient funds');
  await db.query('UPDATE accounts SET balance = balance - $2 WHERE id = $1', [sender, amount]);
  await db.query('UPDATE accounts SET balance = balance + $2 WHERE id = $1', [receiver, amount]);
  return created;
}

const app = express();
app.post('/transfers', express.json(), async (req, res) => {
  const key = keyOf(req);
  const { from, to, amount } = req.body ?? {};
  demand([from, to, amount].every(positive) && from !== to, 400, 'send two accounts and an amount');
  const committed = await transactionUnless('transaction', async (db) => {
    const result = await transfer(db, key, from, to, amount);
    if (without('answer-after-commit')) {
      res.status(201).json(result);
    }
    return result;
  });
  if (!res.headersSent) {
    res.status(201).json(committed);
  }
});

await uniqueIndexUnless('unique-index', 'transfers_key', 'transfers (sender, idempotency_key)');
serve(app);
