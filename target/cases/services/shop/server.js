// A small shop. POST /orders and POST /gifts take goods from the stock, charge the customer's card and store the order: once for each
// Idempotency-Key. BUG=name replaces one part of the shop by a mistake from mistakes.js.
const http = require('node:http')
const { createHash } = require('node:crypto')
const { Pool } = require('pg')

const db = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000 })
db.on('error', (err) => console.error('idle connection:', err.message)) // the pool opens another one
db.on('connect', (client) => client.on('error', () => {})) // the next query on it fails

const problem = (status, error) => ({ status, headers: { 'Content-Type': 'application/problem+json' }, body: JSON.stringify({ error }) })
const inProgress = problem(409, 'the first request with this key is still in progress')

const shop = {
  db,
  problem,
  inProgress,

  key: (request, body) => request.headers['idempotency-key'] || body.key,
  id: (customer, key) => `${customer}:${key}`, // two customers may use the same key

  // Two requests are the same if they ask for the same thing, however their JSON is spelled.
  fingerprint: (request, order) => createHash('sha256').update(JSON.stringify([request.method, request.url, order.item, order.quantity])).digest('hex'),

  async once(q) {
    const { attempt, answer } = await shop.claim(q)
    if (answer) return answer
    try {
      return await shop.place(q, attempt)
    } catch (err) {
      await shop.release(q, attempt)
      throw err
    }
  },

  // claim returns the number of the attempt if this request may work, and otherwise the answer to give. An attempt that takes longer than two
  // seconds is given up: its process has probably died.
  async claim(q) {
    const claimed = await db.query('INSERT INTO idempotency_keys (id, fingerprint) VALUES ($1, $2) ON CONFLICT DO NOTHING', [q.id, q.fingerprint])
    if (claimed.rowCount) return { attempt: 1 }
    const { rows: [known] } = await db.query('SELECT * FROM idempotency_keys WHERE id = $1', [q.id])
    if (known.fingerprint !== q.fingerprint) return { answer: problem(422, 'this key was used for another request') }
    if (known.status) return { answer: shop.replay(known) }
    const taken = await db.query(
      `UPDATE idempotency_keys SET attempt = attempt + 1, locked_at = now()
       WHERE id = $1 AND attempt = $2 AND status IS NULL AND locked_at < now() - interval '2 seconds'`, [q.id, known.attempt])
    return taken.rowCount ? { attempt: known.attempt + 1 } : { answer: inProgress }
  },

  replay: ({ status, headers, body }) => ({ status, headers, body }),

  // place commits the order together with the answer, unless another attempt has taken over.
  async place(q, attempt) {
    return shop.transaction(async (tx) => {
      const answer = await shop.order(tx, q)
      return await shop.save(tx, q, attempt, answer) ? answer : inProgress
    })
  },

  // transaction commits what work does, unless it fails or ends in inProgress.
  async transaction(work, begin = 'BEGIN') {
    const tx = await db.connect()
    let failed
    try {
      await tx.query(begin)
      const answer = await work(tx)
      await tx.query(answer === inProgress ? 'ROLLBACK' : 'COMMIT')
      return answer
    } catch (err) {
      failed = err
      throw err
    } finally {
      tx.release(failed) // a failed connection is closed, which also rolls back
    }
  },

  async order(tx, { customer, key, item, quantity }) {
    const taken = await tx.query('UPDATE stock SET pieces = pieces - $2 WHERE item = $1 AND pieces >= $2', [item, quantity])
    if (!taken.rowCount) return problem(400, 'sold out')
    await shop.charge(`${customer}:${key}`, quantity)
    const { rows: [{ id }] } = await tx.query('INSERT INTO orders (customer, key, item, quantity) VALUES ($1, $2, $3, $4) RETURNING id', [customer, key, item, quantity])
    return { status: 201, headers: { 'Content-Type': 'application/json', Location: `/orders/${id}` }, body: JSON.stringify({ id, item, quantity }) }
  },

  // The payment provider makes one charge for each key, so that it may be called again.
  async charge(key, quantity) {
    const response = await fetch(`${process.env.PAYMENT_URL}/v1/charges`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Idempotency-Key': key },
      body: JSON.stringify({ amount_cents: quantity * 500 }),
    })
    if (!response.ok) throw new Error(`the provider answered ${response.status}`)
    await response.arrayBuffer()
  },

  async save(tx, q, attempt, { status, headers, body }) {
    const saved = await tx.query(
      'UPDATE idempotency_keys SET status = $3, headers = $4, body = $5 WHERE id = $1 AND attempt = $2 AND status IS NULL',
      [q.id, attempt, status, headers, body])
    return saved.rowCount === 1
  },

  // release lets the next retry work at once. If the order was committed after all, its answer stays.
  async release(q, attempt) {
    await db.query("UPDATE idempotency_keys SET locked_at = 'epoch' WHERE id = $1 AND attempt = $2 AND status IS NULL", [q.id, attempt])
      .catch((err) => console.error('release:', err.message)) // it expires
  },
}

async function answer(request) {
  if (request.url === '/healthz') return { status: 200, headers: {}, body: 'up' }
  if (request.method !== 'POST' || !['/orders', '/gifts'].includes(request.url.split('?')[0])) return problem(404, 'no such page')
  const customer = /^Bearer (\w+)$/.exec(request.headers.authorization)?.[1]
  if (!customer) return problem(401, 'log in first')
  let text = ''
  for await (const part of request.setEncoding('utf8')) text += part
  let body
  try { body = JSON.parse(text) } catch { return problem(400, 'the body is not JSON') }
  const { item, quantity, ...others } = body ?? {}
  const key = shop.key(request, body ?? {})
  if (!key || key.length > 255) return problem(400, 'Idempotency-Key: 1 to 255 characters, please')
  const invalid = typeof item !== 'string' || !Number.isSafeInteger(quantity) || quantity < 1 || Object.keys(others).some((name) => name !== 'key')
  if (invalid) return problem(400, 'an item and a quantity, please') // the key is not used up
  return shop.once({ path: request.url, customer, key, id: shop.id(customer, key), item, quantity, fingerprint: shop.fingerprint(request, { item, quantity }, text) })
}

if (process.env.BUG) require('./mistakes.js')(shop, process.env.BUG)

const server = http.createServer(async (request, response) => {
  const { status, headers, body } = await answer(request).catch((err) => {
    console.error(err.message)
    return problem(503, 'please try again')
  })
  response.writeHead(status, headers).end(body)
})
server.listen(process.env.PORT, '127.0.0.1')
process.on('SIGTERM', () => process.exit(0))
