// Routes with a count, a column or an address whose meaning only an experiment shows.
const { hash, randomUUID } = require('node:crypto');
const { Pool } = require('pg');

const { BROKEN, COUNTS_URL, REPLICA_URL } = process.env;
const ignore = () => {};
const counts = COUNTS_URL && new (require('ioredis'))(COUNTS_URL).on('error', ignore);
const replica = REPLICA_URL && new Pool({ connectionString: REPLICA_URL });
replica?.on('error', ignore).on('connect', (client) => client.on('error', ignore));

const save = (db, key) => db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [key]);

// count adds a step to a key that expires. With a name, it does so only once for that name.
const count = (key, step, seconds, name = '') => counts.eval(`
  if ARGV[3] ~= '' and redis.call('SADD', 'counted', ARGV[3]) == 0 then return 0 end
  local used = redis.call('INCRBY', KEYS[1], ARGV[1])
  redis.call('EXPIRE', KEYS[1], ARGV[2], 'NX')
  return used`, 1, key, step, seconds, name);

module.exports = {
  // BROKEN takes each retry from the month's allowance.
  async '/allowed-passes'(db, { reader }, key) {
    if (!reader || !key) return null;
    if (await count('month', 1, 30 * 86400, BROKEN ? '' : key) > 500_000) return { status: 402 };
    await save(db, key);
    return {};
  },

  // Each attempt costs two points of a rate limit, which blocks a client that exceeds it.
  async '/paced-passes'(db, { reader }, key) {
    if (!reader || !key) return null;
    if (await count('pace', 2, 600) > 500_000) await counts.set('blocked', 'yes', 'EX', 600);
    if (await counts.exists('blocked')) return { status: 429 };
    await save(db, key);
    return {};
  },

  // A soft limit counts the last hour's fees. It may let one too many through.
  async '/few-fees'(db, body, key) {
    const has = async (where, ...values) => (await db.query(`SELECT FROM open_fees WHERE ${where}`, values)).rowCount;
    const recent = await has("at > now() - interval '10 min'");
    if (!await has('token = $1', key) && recent >= 400) return { status: 429 };
    await db.query('INSERT INTO open_fees VALUES ($1) ON CONFLICT DO NOTHING', [key]);
    return {};
  },

  // It goes on if its first write fails. That write notes a visit, and with BROKEN it pays the fine.
  async '/fines/6/settle'(db) {
    await db.query(BROKEN ? 'UPDATE fines SET paid = true' : "UPDATE carrels SET reader = 'visitor' WHERE id = 3").catch(ignore);
    await save(db, 'receipt');
    return {};
  },

  // BROKEN looks for the key on the replica. Otherwise only the shelves are read there.
  async '/mirrored-threads'(db, body, key) {
    await replica.query('TABLE shelves');
    await db.query('BEGIN');
    await db.query('SELECT pg_advisory_xact_lock(hashtext($1))', [key]);
    const { rowCount } = await (BROKEN ? replica : db).query('SELECT FROM threads WHERE reader = $1', [key]);
    if (!rowCount) await db.query('INSERT INTO threads (reader) VALUES ($1)', [key]);
    await db.query('COMMIT');
    return {};
  },

  // BROKEN keeps a mail only for the first of its mailboxes.
  async '/inbox'(db, { messageId, to }) {
    if (!['desk@library.example', 'fines@library.example'].includes(to)) return { status: 422 };
    await db.query('INSERT INTO notes VALUES ($1, $2) ON CONFLICT DO NOTHING', [BROKEN ? messageId : `${to} ${messageId}`, to]);
    return {};
  },

  // Each retry replaces the code, which only a header tells.
  async '/coded-notes'(db, body, key) {
    const code = randomUUID();
    await db.query('INSERT INTO notes VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET reader = $2', [key, hash('sha256', code)]);
    await save(db, key);
    return { headers: { 'X-Code': code } };
  },

  // It compares the bytes of two bodies. As at each route, invalid JSON gets 500.
  async '/exact-notes'(db, body, key, reader, bytes) {
    if (!key) return null;
    await db.query('INSERT INTO notes VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, bytes]);
    return (await db.query('SELECT FROM notes WHERE id = $1 AND reader = $2', [key, bytes])).rowCount ? {} : { status: 422 };
  },

  // It opens a session until it has the id of one, which an invented answer lacks.
  async '/sessions'(db, body, key) {
    await save(db, key);
    if ((await db.query('SELECT FROM notes WHERE id = $1', [key])).rowCount) return {};
    const { id } = await (await fetch('https://pay.example/sessions', { method: 'POST', body: JSON.stringify({ key, cents: 300 }) })).json();
    if (id) await db.query('INSERT INTO notes VALUES ($1, $2)', [key, id]);
    return {};
  },
};
