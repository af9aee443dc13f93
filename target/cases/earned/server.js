// An order service with one habit, which CASE names. BROKEN=1 adds the mistake that this habit could hide.
const http = require('node:http')
const net = require('node:net')
const { json } = require('node:stream/consumers')
const { Pool } = require('pg')

const broken = process.env.BROKEN === '1'
const db = new Pool({ connectionString: process.env.DATABASE_URL })
db.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))

const find = async (key, on = db) => (await on.query('SELECT id, amount FROM orders WHERE key = $1', [key])).rows[0]
const call = async (url, options) => (await fetch(url, { ...options, signal: AbortSignal.timeout(10000) })).text()

// save runs first in the transaction of a new order.
async function save({ key, amount }, first = async () => {}, setting = '') {
  const tx = await db.connect()
  try {
    await tx.query('BEGIN')
    if (setting) await tx.query(setting)
    const made = await tx.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id', [key, amount])
    if (made.rowCount) await first(tx, made.rows[0].id)
    await tx.query('COMMIT')
    tx.release()
    return { ...(await find(key)), isNew: made.rowCount > 0 }
  } catch (err) {
    tx.release(err)
    throw err
  }
}

const cases = {
  // The table is named like a log. Broken: each retry ships again.
  shipment: () => async (request) => {
    const ship = (on, id) => on.query("INSERT INTO shipment_requests (order_id, carrier) VALUES ($1, 'post')", [id])
    const order = await save(request, ship)
    if (broken && !order.isNew && order.amount === request.amount) await ship(db, order.id)
    return order
  },

  // A gateway acts on GET. Broken: two duplicates at once both send the text.
  text: () => async (request) => {
    const send = () => call(`http://sms.example.test/send?${new URLSearchParams({ text: `You have paid ${request.amount}` })}`)
    if (broken && !(await find(request.key))) await send()
    const order = await save(request)
    if (!broken && order.isNew) await send()
    return order
  },

  // The route counts each use, also of an invalid request. Broken: it ignores the key.
  counter: () => (request) => save(broken ? { ...request, key: crypto.randomUUID() } : request),

  // A timer orders a top-up for each low wallet. Broken: it does so at each tick.
  timer: () => {
    const once = broken ? '' : 'AND NOT EXISTS (SELECT FROM top_ups WHERE wallet_id = wallets.id)'
    const refill = `INSERT INTO top_ups (wallet_id, amount) SELECT id, 500 FROM wallets WHERE balance < 200 ${once}`
    setInterval(async () => {
      const tx = await db.connect().catch(() => {})
      try {
        for (const sql of ['BEGIN', 'SELECT pg_advisory_xact_lock(1)', refill, 'COMMIT']) await tx.query(sql)
        tx.release()
      } catch (err) {
        tx?.release(err)
      }
    }, 200)
    return (request) => save(request, (tx) => tx.query('UPDATE wallets SET balance = balance - $1 WHERE id = $2', [request.amount, request.wallet]))
  },

  // The balance is far from its limit. Broken: two different orders both pass the check.
  balance: () => (request) => save(request, async (tx) => {
    const { rows } = await tx.query(`SELECT balance FROM accounts WHERE id = 1 ${broken ? '' : 'FOR UPDATE'}`)
    if (rows[0].balance < request.amount) throw Object.assign(new Error('no funds'), { status: 402 })
    await tx.query('UPDATE accounts SET balance = balance - $1 WHERE id = 1', [request.amount])
  }),

  // No row has the balance: it is a sum. Broken in the same way.
  sum: () => (request) => save(request, async (tx) => {
    if (!broken) await tx.query('SELECT pg_advisory_xact_lock(2)')
    const { rows } = await tx.query('SELECT sum(amount) > 100000000 AS over FROM orders')
    if (rows[0].over) throw Object.assign(new Error('no funds'), { status: 402 })
  }),

  // A duplicate that waits too long for its lock gets 503.
  impatient: () => (request) => save(request, undefined, "SET LOCAL lock_timeout = '1500ms'"),

  // Always broken: each attempt replaces the lines of its order, and two at once leave them twice.
  lines: () => async (request) => {
    await db.query('DELETE FROM lines WHERE cart = 1')
    await db.query('INSERT INTO lines (cart, amount) VALUES (1, $1), (1, 5)', [request.amount])
    return save(request)
  },

  // A job mails a receipt. Broken: it is queued before the commit, and may find no order.
  job: () => {
    const { Queue, Worker } = require('bullmq')
    const connection = { host: 'localhost', port: 6379 }
    const queue = new Queue('mail', { connection }).on('error', () => {})
    const add = (key) => queue.add('receipt', { key }, { jobId: `receipt-${key}`, attempts: 20 })
    new Worker('mail', async ({ data: { key } }) => {
      await new Promise((resolve) => setTimeout(resolve, 50)) // so a request without a slow step is first
      await db.query('UPDATE orders SET mailed_at = now() WHERE key = $1 AND mailed_at IS NULL', [key])
    }, { connection }).on('error', () => {})
    return async (request) => {
      const order = await save(request, async () => broken && add(request.key))
      await add(request.key)
      return order
    }
  },

  // A reminder is due in an hour. Broken: two duplicates at once both queue one.
  reminder: () => {
    const { Queue, Worker } = require('bullmq')
    const connection = { host: 'localhost', port: 6379 }
    const queue = new Queue('reminders', { connection }).on('error', () => {})
    new Worker('reminders', async () => {}, { connection }).on('error', () => {})
    return async (request) => {
      if (!(await find(request.key))) {
        await queue.add('remind', { key: request.key }, { delay: 3600000, jobId: broken ? undefined : `remind-${request.key}` })
      }
      return save(request)
    }
  },

  // Always broken: a crash loses the job, and the connection to Redis is never opened again.
  'lost-job': () => {
    const redis = net.connect(6379, 'localhost').on('error', () => {}).resume()
    return async (request) => {
      const order = await save(request)
      if (order.isNew) redis.write(`LPUSH mail_jobs order-${order.id}\r\n`)
      return order
    }
  },
}

const handle = cases[process.env.CASE]()

async function answer(req) {
  if (req.url === '/wallets') return [201, (await db.query('INSERT INTO wallets DEFAULT VALUES RETURNING id')).rows[0]]
  if (req.url !== '/orders') return [404, {}]
  if (process.env.CASE === 'counter') await db.query('UPDATE clients SET uses = uses + 1')
  const request = { ...(await json(req)), key: req.headers['idempotency-key'] }
  if (!request.key || !request.amount) return [400, {}]
  const { id, amount } = await handle(request)
  return [amount === request.amount ? 201 : 422, { id, amount }]
}

http.createServer(async (req, res) => {
  const [status, body] = await answer(req).catch((err) => [err.status ?? 503, {}])
  res.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
}).listen(process.env.PORT)
