// A tennis club. BROKEN=1 adds the mistake that a comment names.
const { broken, db, ignore, serve } = require('./serve');

async function post(url, body) {
  const answer = await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  await answer.text();
  if (!answer.ok) throw new Error(`${url}: ${answer.status}`);
}

const sendText = (body) => post(`${process.env.TEXTS_URL}/texts`, body);
const isNew = async (table, id) => (await db.query(`INSERT INTO ${table} VALUES ($1) ON CONFLICT DO NOTHING`, [id])).rowCount > 0;

// Broken: it keeps no note of a reminder, so each run sends it again.
async function remind() {
  const due = broken ? 'SELECT token FROM dues' : 'UPDATE dues SET reminded = true WHERE NOT reminded RETURNING token';
  for (const { token } of (await db.query(due)).rows) await sendText({ about: token });
}

if (process.env.REMINDS) setInterval(() => remind().catch(ignore), 300);

serve({
  // Broken: a second click finds the coming season booked, and books the one after it.
  async '/members/7/renew'() {
    const season = broken ? '(SELECT coalesce(max(season), 30) + 1 FROM seasons)' : '31';
    await db.query(`INSERT INTO seasons VALUES (7, ${season}, 6000) ON CONFLICT DO NOTHING`);
  },

  // The provider of texts takes no key. Broken: a call without an answer is made again.
  async '/invitations'(_, key) {
    if (!key) return false;
    const invite = () => sendText({ about: key });
    if (await isNew('invitations', key)) await invite().catch(broken ? invite : ignore);
  },

  // The store room gets a call until the loan is saved.
  async '/loans'({ rackets }, key) {
    if (!key) return false;
    if ((await db.query('SELECT FROM loans WHERE token = $1', [key])).rowCount) return;
    await post('http://localhost:8081/handovers', { token: key, rackets });
    await db.query('INSERT INTO loans VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, rackets]);
  },

  async '/dues'(_, key) {
    if (!key) return false;
    await isNew('dues', key);
  },

  // A chat announces one question by two events. Broken: it remembers the event, and not the question.
  async '/events'({ id, question }) {
    if (!id) return false;
    if (await isNew('heard', broken ? id : question)) await sendText({ about: question });
  },

  async '/visits'(_, key) {
    if (!key) return false;
    await isNew('visits', key);
  },

  // Each attempt prints a badge, 600 ms after its answer. Nothing else shows that the route writes.
  async '/badges'(_, key) {
    if (!key) return false;
    setTimeout(() => db.query('INSERT INTO badges (token) VALUES ($1)', [key]).catch(ignore), 600);
  },
});
