const { sha256 } = require('./auth');
const { one, withClient, inTransaction, transaction } = require('./db');
const { HttpError } = require('./errors');
const v = require('./validate');

async function findResponse(db, { userId, key, hash }) {
  const row = await one(db, 'SELECT * FROM idempotency_keys WHERE user_id = $1 AND key = $2', [userId, key]);
  if (!row) return null;
  if (row.request_hash !== hash) {
    throw new HttpError(422, 'idempotency_key_reused', 'This Idempotency-Key was used for a different request');
  }
  return { status: row.response_status, body: row.response_body, replayed: true };
}

async function saveResponse(db, { userId, key, hash }, response) {
  await db.query(
    `INSERT INTO idempotency_keys (user_id, key, request_hash, response_status, response_body)
     VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`,
    [userId, key, hash, response.status, JSON.stringify(response.body)],
  );
}

// Duplicates queue on the lock, and the work commits together with its record.
function runTogether(attempt, work, lock) {
  return transaction(async (db) => {
    if (lock) await db.query('SELECT pg_advisory_xact_lock($1, hashtext($2))', [attempt.userId, attempt.key]);
    const saved = await findResponse(db, attempt);
    if (saved) return saved;
    const response = await work(db);
    await saveResponse(db, attempt, response);
    return response;
  });
}

// Duplicates queue on the lock, the work commits, and then its record commits.
function runThenRecord(attempt, work) {
  return withClient(async (db) => {
    await db.query('SELECT pg_advisory_lock($1, hashtext($2))', [attempt.userId, attempt.key]);
    try {
      const saved = await findResponse(db, attempt);
      if (saved) return saved;
      const response = await inTransaction(db, work);
      await inTransaction(db, () => saveResponse(db, attempt, response));
      return response;
    } finally {
      await db.query('SELECT pg_advisory_unlock($1, hashtext($2))', [attempt.userId, attempt.key]);
    }
  });
}

// Wraps a handler (db, req) => { status, body } so that it runs once per user and Idempotency-Key.
// Refusals are not recorded, so a refused request may be sent again with the same key.
function idempotent(handler, { lock = true, recordSeparately = false } = {}) {
  return async (req, res) => {
    const attempt = {
      userId: req.user.id,
      key: v.text(req.get('Idempotency-Key'), 'Idempotency-Key', 1, 255),
      hash: sha256(JSON.stringify([req.method, req.originalUrl, req.body])),
    };
    const work = (db) => handler(db, req);
    const response = await (recordSeparately ? runThenRecord(attempt, work) : runTogether(attempt, work, lock));
    if (response.replayed) res.set('Idempotent-Replayed', 'true');
    res.status(response.status).json(response.body);
  };
}

module.exports = { idempotent };
