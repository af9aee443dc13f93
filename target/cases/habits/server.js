// A correct service with habits of real ones. HABIT chooses one, and TWICE=1 lets a duplicate pay again:
//   relay     a relay in the server marks each payment as sent, within half a second
//   settings  each process fetches its settings at its first request
//   ledger    it keeps no balance, and adds up the entries of an account; with QUOTA=1 it counts them
//   login     an error in the check of a log-in is answered with 401
//   port      it listens on a port of its own
const http = require('node:http')
const { Pool } = require('pg')

const habit = process.env.HABIT
const db = new Pool({ connectionString: process.env.DATABASE_URL })
db.on('error', () => {})

const PAY = `WITH claim AS (INSERT INTO claims VALUES ($1) ON CONFLICT (key) DO ${process.env.TWICE ? 'UPDATE SET key = $1' : 'NOTHING'} RETURNING key),
  debit AS (UPDATE wallets SET cents = cents - 100 FROM claim)
  INSERT INTO payments (key) SELECT key FROM claim`

const ENTER = `WITH claim AS (INSERT INTO claims VALUES ($1) ON CONFLICT (key) DO NOTHING RETURNING key)
  INSERT INTO entries (key, cents) SELECT key, -100 FROM claim`
const COVERED = `SELECT (SELECT ${process.env.QUOTA ? '60 - count(*)' : 'sum(cents) - 99'} FROM entries) > 0 OR EXISTS (SELECT FROM claims WHERE key = $1) AS covered`

let settings
async function pay(key) {
  if (habit === 'settings') await (settings ??= fetch('http://settings.example.test/flags').catch(() => {}))
  if (habit === 'login' && !(await db.query('SELECT FROM wallets').catch(() => null))) return [401, { error: 'log in' }]
  if (habit === 'ledger' && !(await db.query(COVERED, [key])).rows[0].covered) return [409, { error: 'no funds' }]
  await db.query(habit === 'ledger' ? ENTER : PAY, [key])
  return [201, { key }]
}

if (habit === 'relay') setInterval(() => db.query('UPDATE payments SET sent = true WHERE NOT sent').catch(() => {}), 500)

http.createServer((req, res) => {
  if (req.method !== 'POST') return res.writeHead(404).end()
  pay(req.headers['idempotency-key']).then(([status, body]) => res.writeHead(status).end(JSON.stringify(body)), () => res.writeHead(503).end())
}).listen(habit === 'port' ? 38080 : process.env.PORT, '127.0.0.1')
