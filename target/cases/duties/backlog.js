// A write that has failed is sent again before the next request. BROKEN=1 does not look whether it had been saved.
const backlog = [];

const take = (db, key, blindly) => db.query(`WITH noted AS (INSERT INTO notes VALUES ($1, 'ann') ON CONFLICT DO NOTHING RETURNING id)
  UPDATE shelves SET books = books + 3 WHERE $2 OR EXISTS (TABLE noted)`, [key, blindly]);

async function catchUp(db) {
  for (const key of backlog.splice(0)) await take(db, key, Boolean(process.env.BROKEN));
  return {};
}

module.exports = {
  '/backlog/visits': catchUp,

  async '/backlog/returns'(db, body, key) {
    if (!key) return null;
    await catchUp(db);
    if ((await db.query('SELECT FROM notes WHERE id = $1', [key])).rowCount) return { key };
    await take(db, key, false).catch((error) => {
      backlog.push(key);
      throw error;
    });
    return { key };
  },
};
