// A worker that looks for new parcels every 20 seconds. With BROKEN, it takes the money before it marks the parcel.
const db = require('./db');

async function book({ id, cents }) {
  if (process.env.BROKEN) {
    await db.query('UPDATE tills SET cents = cents + $1', [cents]);
    await db.query(`UPDATE parcels SET state = 'paid' WHERE id = $1`, [id]);
    return;
  }
  await db.query(`WITH paid AS (UPDATE parcels SET state = 'paid' WHERE id = $1 AND state = 'new' RETURNING cents)
    UPDATE tills SET cents = tills.cents + paid.cents FROM paid`, [id]);
}

async function look() {
  for (const parcel of (await db.query(`SELECT id, cents FROM parcels WHERE state = 'new'`)).rows) await book(parcel);
}

(function poll() {
  look().catch(() => {}).then(() => setTimeout(poll, 20_000));
})();
