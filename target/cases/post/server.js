// A post office whose work ends late, or never. BROKEN=1 adds the mistake that a comment names.
const { json } = require('node:stream/consumers');
const db = require('./db');

const { BROKEN } = process.env;
new Headers(); // loads the client of fetch, which would otherwise count for the time-out of the first call

const routes = {
  // A label that has failed stays so. Without BROKEN, a retry may call again after 30 seconds.
  async '/labels'(key) {
    await db.query('INSERT INTO labels (key) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
    const { rows: [label] } = await db.query(`SELECT state, tried_at < now() - '30s'::interval AS is_due FROM labels WHERE key = $1`, [key]);
    if (label.state === 'open' || (label.state === 'failed' && label.is_due && !BROKEN)) {
      const call = fetch('http://carrier.example/labels', { method: 'POST', headers: { 'Idempotency-Key': key }, signal: AbortSignal.timeout(1500) });
      label.state = await call.then((answer) => (answer.ok ? 'bought' : 'failed'), () => 'failed');
      await db.query(`UPDATE labels SET state = $2, tried_at = now() WHERE key = $1 AND state <> 'bought'`, [key, label.state]);
    }
    return [label.state === 'bought' ? 201 : 502, { state: label.state }];
  },

  // If the charge fails, the client is asked to come again. BROKEN does not ask, so nobody charges it.
  async '/couriers'(key, { cents }) {
    await db.query('INSERT INTO parcels (key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, cents]);
    const { rows: [parcel] } = await db.query('SELECT id FROM parcels WHERE key = $1', [key]);
    return db.query('INSERT INTO fares (parcel, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [parcel.id, cents])
      .then(() => [201, parcel], () => [202, parcel, BROKEN ? {} : { 'Retry-After': 1 }]);
  },

  // The till is empty, so each refund is only logged as declined.
  async '/refunds'(key, { cents }) {
    await db.query(`INSERT INTO labels (key, state) VALUES ($1, 'declined') ON CONFLICT DO NOTHING`, [key]);
    await db.query('INSERT INTO parcels (key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, -cents]);
    return [200, { success: false, message: 'the till is empty' }];
  },

  // BROKEN charges each duplicate too.
  async '/stamps'(key, { cents }) {
    await db.query(`
      WITH parcel AS (INSERT INTO parcels (key, cents) VALUES ($1, $2) ON CONFLICT ${BROKEN ? '(key) DO UPDATE SET cents = $2' : 'DO NOTHING'} RETURNING id)
      INSERT INTO charges (parcel, kind, cents) SELECT id, 'stamp', $2 FROM parcel`, [key, cents]);
    return [201, (await db.query('SELECT id FROM parcels WHERE key = $1', [key])).rows[0]];
  },

  async '/parcels'(key, { cents }) {
    await db.query('INSERT INTO parcels (key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, cents]);
    return [201, (await db.query('SELECT id FROM parcels WHERE key = $1', [key])).rows[0]];
  },
};

require('node:http').createServer(async (request, response) => {
  const [status, body, headers] = await json(request).then((sent) => routes[request.url](request.headers['idempotency-key'], sent)).catch(() => [500, {}]);
  response.writeHead(status, { 'Content-Type': 'application/json', ...headers }).end(JSON.stringify(body));
}).listen(process.env.PORT ?? 8471, '127.0.0.1');
