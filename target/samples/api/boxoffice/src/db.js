const { Pool, types } = require('pg');
const { databaseUrl } = require('./config');

// Balances are bigint columns, but stay far below the largest safe JavaScript integer.
types.setTypeParser(types.builtins.INT8, Number);

const logConnectionError = (err) => console.error('Database connection lost:', err.message);
const pool = new Pool({ connectionString: databaseUrl, max: 10 });
pool.on('error', logConnectionError);

async function one(db, sql, params) {
  return (await db.query(sql, params)).rows[0];
}

async function withClient(fn) {
  const client = await pool.connect();
  client.on('error', logConnectionError);
  try {
    return await fn(client);
  } finally {
    client.off('error', logConnectionError);
    client.release();
  }
}

async function inTransaction(client, fn) {
  await client.query('BEGIN');
  try {
    const result = await fn(client);
    await client.query('COMMIT');
    return result;
  } catch (err) {
    await client.query('ROLLBACK').catch(logConnectionError);
    throw err;
  }
}

// To avoid deadlocks, take row locks in this order: ticket, event, wallets (by user id).
const transaction = (fn) => withClient((client) => inTransaction(client, fn));

module.exports = { pool, one, withClient, inTransaction, transaction };
