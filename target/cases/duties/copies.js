// Each route takes copies of a title. They differ in what stops a duplicate, and in what guards the last copy.
const refused = { status: 409 };
const take = async (db, title, copies = 1) =>
  (await db.query('UPDATE titles SET copies = copies - $2 WHERE name = $1 AND copies >= $2', [title, copies])).rowCount;
const hold = (db, reader) => db.query('INSERT INTO holds VALUES ($1)', [reader]);
const holds = async (db, reader) => (await db.query('SELECT 1 FROM holds WHERE reader = $1', [reader])).rowCount;
const lock = (db, reader) => db.query('SELECT pg_advisory_xact_lock(hashtext($1))', [reader]);

const atomic = (work) => async (db, body) => {
  await db.query('BEGIN');
  const done = await work(db, body);
  await db.query(done ? 'COMMIT' : 'ROLLBACK');
  return done ? {} : refused;
};

module.exports = {
  // Only the empty shelf stops a retry.
  '/copies/take': atomic(async (db, { title, reader, copies }) => await take(db, title, copies) && hold(db, reader)),

  // A reader has one hold. Broken: two duplicates at once both find none.
  '/copies/hold': atomic(async (db, { title, reader, copies }) => {
    if (!process.env.BROKEN) await lock(db, reader);
    return !await holds(db, reader) && await take(db, title, copies) && hold(db, reader);
  }),

  // A course has three places. Broken: only that stops a retry.
  '/copies/course': atomic(async (db, { reader }) => {
    const { rowCount } = await db.query('UPDATE courses SET taken = taken + 1 WHERE taken < 3');
    return rowCount && (process.env.BROKEN || !await holds(db, reader)) && hold(db, reader);
  }),

  // A reading has three guests. Broken: it never looks for the reader, or before it has the lock.
  '/copies/reading': atomic(async (db, { reader }) => {
    const isGuest = async () => (await db.query('SELECT 1 FROM guests WHERE reader = $1', [reader])).rowCount;
    if (process.env.BROKEN === 'early' && await isGuest()) return false;
    await lock(db, 'reading');
    if (!process.env.BROKEN && await isGuest()) return false;
    return (await db.query('SELECT 1 FROM guests WHERE reading = 1')).rowCount < 3 && db.query('INSERT INTO guests VALUES ($1)', [reader]);
  }),

  // A circle has three members. Broken: only that stops a retry.
  '/copies/circle': atomic(async (db, { reader }) => {
    const { rows: [{ members }] } = await db.query('SELECT members FROM circles FOR UPDATE');
    if (members.length >= 3 || !process.env.BROKEN && members.includes(reader)) return false;
    return db.query('UPDATE circles SET members = $1', [[...members, reader]]);
  }),

  // Only the empty list stops a retry.
  '/copies/code': atomic(async (db) =>
    (await db.query("UPDATE circles SET shelf = shelf #- '{codes,0}' WHERE shelf->'codes' <> '[]'")).rowCount),

  // A reader gets any free carrel of a floor, or the one with an id. Broken: a reader may have several.
  '/copies/carrel': atomic(async (db, { reader, floor, id }) => {
    await lock(db, 'carrels');
    if (!process.env.BROKEN && (await db.query('SELECT 1 FROM carrels WHERE reader = $1', [reader])).rowCount) return false;
    return (await db.query(`UPDATE carrels SET state = 'taken', reader = $1
      WHERE id = (SELECT min(id) FROM carrels WHERE state = 'free' AND (floor = $2 OR id = $3))`, [reader, floor, id])).rowCount;
  }),

  // Always broken: a hall has 500 seats, and two readers at once both get the last one.
  '/copies/hall': atomic(async (db, { reader }) => {
    await lock(db, reader);
    return await holds(db, reader) || (await db.query('SELECT count(*) FROM holds')).rows[0].count < 500 && hold(db, reader);
  }),

  // The names mislead: branch is a reference, while n_id and owned_id are amounts.
  '/copies/rare': atomic(async (db, { branch, n_id = 1 }) =>
    (await db.query('UPDATE rarities SET copies = copies - $2 WHERE branch = $1 AND copies >= $2', [branch, n_id])).rowCount),

  // Always broken: two readers at once both get the last copy.
  '/copies/reserve': atomic(async (db, { title = 'atlas', reader = 'ann' }) => {
    await lock(db, reader);
    const left = await db.query('SELECT 1 FROM titles WHERE name = $1 AND copies > 0', [title]);
    if (!left.rowCount || await holds(db, reader)) return false;
    await db.query('UPDATE titles SET copies = copies - 1 WHERE name = $1', [title]);
    return hold(db, reader);
  }),
};
