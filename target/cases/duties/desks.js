// Routes that book the one reading desk, and whose verdicts need the right reading of their facts.
const { randomInt } = require('node:crypto');

const book = async (db, key) => (await db.query('INSERT INTO bookings VALUES (3, $1) ON CONFLICT DO NOTHING', [key])).rowCount;

module.exports = {
  // Correct. A refusal has an id, whose length varies.
  async '/desks/3/book'(db, body, key) {
    if (!key) return null;
    await book(db, key);
    const { rowCount } = await db.query('SELECT FROM bookings WHERE token = $1', [key]);
    return rowCount ? { desk: 3 } : { status: 422, trace: `log-${randomInt(20)}` };
  },

  // The loser of a race saves its refusal over the winner's answer, and a retry gets it with status 200.
  async '/desks/3/claim'(db, body, key) {
    if (!key) return null;
    const { rows: [saved] } = await db.query('SELECT answer FROM answers WHERE token = $1', [key]);
    if (saved) return saved.answer;
    await db.query('BEGIN');
    const answer = await book(db, 'online') ? { text: 'Yours', desk: 3 } : { text: 'Somebody sits there' };
    await db.query('INSERT INTO answers VALUES ($1, $2) ON CONFLICT (token) DO UPDATE SET answer = $2', [key, answer]);
    await db.query('COMMIT');
    return { ...answer, status: answer.desk ? 201 : 409 };
  },

  // The loser of a race counts a clash, and closes the desk.
  async '/desks/3/take'(db) {
    if ((await db.query('TABLE bookings')).rowCount) return {};
    await db.query('BEGIN');
    const change = await book(db, 'walk-in') ? "state = 'taken'" : "state = 'closed', clashes = clashes + 1";
    await db.query(`UPDATE desks SET ${change}`);
    await db.query('COMMIT');
    return {};
  },
};
