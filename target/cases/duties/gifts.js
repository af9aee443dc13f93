// A reader gives credit to another. BROKEN=1 locks only the purse of the giver.
// GUARD=version protects the other purse by its version, and GUARD=both by a lock on both ids.
const { BROKEN, GUARD } = process.env;

module.exports = {
  async '/gifts'(db, { to, credit, ...body }, key, reader) {
    const from = reader ?? body.from;
    if (!key || from === to) return null;
    const read = async (id, lock) => (await db.query(`SELECT * FROM purses WHERE id = $1 ${lock}`, [id])).rows[0];
    const write = (id, value) => db.query('UPDATE purses SET credit = $2 WHERE id = $1', [id, value]);
    await db.query('BEGIN');
    const { rowCount } = await db.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
    if (rowCount) {
      for (const id of GUARD === 'both' ? [from, to].sort() : []) await db.query('SELECT pg_advisory_xact_lock(hashtext($1))', [id]);
      await write(from, (await read(from, 'FOR UPDATE')).credit - credit);
      const has = await read(to, '');
      if (BROKEN || GUARD === 'both') await write(to, has.credit + credit);
      else if (GUARD === 'version') await writeIfUnchanged(db, has, credit);
      else await db.query('UPDATE purses SET credit = credit + $2 WHERE id = $1', [to, credit]);
    }
    await db.query('COMMIT');
    return { key };
  },
};

async function writeIfUnchanged(db, { id, credit, version }, more) {
  const update = 'UPDATE purses SET credit = $2, version = version + 1 WHERE id = $1 AND version = $3';
  const { rowCount } = await db.query(update, [id, credit + more, version]);
  if (!rowCount) throw new Error('the purse has changed');
}
