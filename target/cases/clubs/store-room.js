// The second service of the club. Broken: it hands rackets out for each call, whichever loan that is for.
const { broken, db, serve } = require('./serve');

serve({
  async '/handovers'({ token, rackets }) {
    await db.query(`WITH noted AS (INSERT INTO handovers VALUES ($1) ON CONFLICT DO NOTHING RETURNING token)
      UPDATE racks SET rackets = rackets - $2 WHERE $3 OR EXISTS (TABLE noted)`, [token, rackets, broken]);
  },
}, 8081);
