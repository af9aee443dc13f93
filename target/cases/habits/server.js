// A correct service with habits that used to cost minutes. HABIT chooses one, and TWICE=1 lets a duplicate pay again:
//   relay     a relay in the server marks each payment as sent, within half a second
//   settings  each process fetches its settings at its first request
//   port      it listens on a port of its own
const http = require('node:http')
const { Pool } = require('pg')

const habit = process.env.HABIT
const db = new Pool({ connectionString: process.env.DATABASE_URL })
db.on('error', () => {})

const PAY = `WITH claim AS (INSERT INTO claims VALUES ($1) ON CONFLICT (key) DO ${process.env.TWICE ? 'UPDATE SET key = $1' : 'NOTHING'} RETURNING key),
  debit AS (UPDATE wallets SET cents = cents - 100 FROM claim)
  INSERT INTO payments (key) SELECT key FROM claim`

let settings
async function pay(key) {
  if (habit === 'settings') await (settings ??= fetch('http://settings.example.test/flags').catch(() => {}))
  await db.query(PAY, [key])
  return { key }
}

if (habit === 'relay') setInterval(() => db.query('UPDATE payments SET sent = true WHERE NOT sent').catch(() => {}), 500)

http.createServer((req, res) => {
  if (req.method !== 'POST') return res.writeHead(404).end()
  pay(req.headers['idempotency-key']).then((paid) => res.writeHead(201).end(JSON.stringify(paid)), () => res.writeHead(503).end())
}).listen(habit === 'port' ? 38080 : process.env.PORT, '127.0.0.1')
