import pg from 'pg';

export const without = (name) => process.env.WITHOUT === name;

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('connect', (client) => client.on('error', (error) => console.error('database:', error.message)));
pool.on('error', () => {}); // The client has logged it, and the pool replaces the connection.

export async function one(db, sql, values) {
  const { rows } = await db.query(sql, values);
  return rows[0];
}

export async function transaction(work) {
  const client = await pool.connect();
  let broken;
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK').catch((failure) => {
      broken = failure;
    });
    throw error;
  } finally {
    client.release(broken);
  }
}

export function transactionUnless(mutant, work) {
  return without(mutant) ? work(pool) : transaction(work);
}

export async function uniqueIndexUnless(mutant, name, columns) {
  if (without(mutant)) {
    return;
  }
  await transaction(async (db) => {
    await db.query('SELECT pg_advisory_xact_lock(hashtext($1))', [name]);
    // IF NOT EXISTS would lock the table at every start.
    if (!(await one(db, 'SELECT 1 FROM pg_class WHERE relname = $1', [name]))) {
      await db.query(`CREATE UNIQUE INDEX ${name} ON ${columns}`);
    }
  });
}

export class Refusal extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export function demand(condition, status, message) {
  if (!condition) {
    throw new Refusal(status, message);
  }
}

export const positive = (value) => Number.isInteger(value) && value > 0 && value < 2 ** 31;

export function keyOf(req) {
  const key = req.get('Idempotency-Key');
  demand(key && key.length <= 255, 400, 'send an Idempotency-Key of at most 255 characters');
  return key;
}

export function serve(app) {
  app.use((error, req, res, next) => {
    if (res.headersSent) {
      return next(error);
    }
    if (error instanceof Refusal || error.expose) {
      return res.status(error.status).json({ error: error.message });
    }
    console.error(error.message);
    res.status(503).json({ error: 'try again' });
  });
  const server = app.listen(process.env.PORT ?? 3000, '127.0.0.1', (error) => {
    if (error) {
      throw error;
    }
    console.log(`ready on ${server.address().port}`);
  });
}
