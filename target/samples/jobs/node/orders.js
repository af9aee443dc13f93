// What the services for BullMQ and pg-boss have in common. MISTAKE is call, apart, slow or empty; see ../cases.yaml.
const http = require('node:http')
const { json } = require('node:stream/consumers')
const { Pool } = require('pg')

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', console.error).on('connect', (client) => client.on('error', () => {}))

// serve answers each order as soon as accept has saved it and queued its job.
function serve(accept) {
  http.createServer(async (req, res) => {
    try {
      const key = req.headers['idempotency-key']
      if (req.method !== 'POST' || !key) return res.writeHead(400).end()
      const { amount } = await json(req)
      await accept(key, amount)
      const { rows: [order] } = await pool.query('SELECT key, amount FROM orders WHERE key = $1', [key])
      res.writeHead(order.amount === amount ? 202 : 422, { 'Content-Type': 'application/json' }).end(JSON.stringify(order))
    } catch (err) {
      console.error(err)
      res.writeHead(503).end()
    }
  }).listen(process.env.PORT ?? 3000)
}

// pay is the work of a job: it charges the card, and credits the account.
async function pay(key) {
  const { rows: [order] } = await pool.query('SELECT amount, paid FROM orders WHERE key = $1', [key])
  if (order.paid) return
  if (process.env.MISTAKE === 'slow') {
    await new Promise((done) => setTimeout(done, 1600))
    await pool.query(`WITH paid AS (UPDATE orders SET paid = true WHERE key = $1 RETURNING amount)
      UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1`, [key])
    return
  }
  const headers = { Authorization: 'Bearer sk_test_example' }
  if (process.env.MISTAKE !== 'call') headers['Idempotency-Key'] = key
  const body = new URLSearchParams({ amount: order.amount, currency: 'usd' })
  const answer = await fetch('https://api.stripe.com/v1/payment_intents', { method: 'POST', headers, body, signal: AbortSignal.timeout(2000) })
  if (!answer.ok) throw new Error(await answer.text())
  await answer.arrayBuffer()
  if (process.env.MISTAKE === 'apart') {
    await pool.query('UPDATE accounts SET balance = balance + $1 WHERE id = 1', [order.amount])
    await pool.query('UPDATE orders SET paid = true WHERE key = $1', [key])
    return
  }
  await pool.query(`WITH paid AS (UPDATE orders SET paid = true WHERE key = $1 AND NOT paid RETURNING amount)
    UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1`, [key])
}

module.exports = { pool, serve, pay }
