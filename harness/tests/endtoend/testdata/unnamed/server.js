// A correct order service with the usual ways to find its stores, and a call that the target file does not name.
const fs = require('node:fs'), http = require('node:http'), net = require('node:net')
const { once } = require('node:events')
const { Pool } = require('./pg')

const { env } = process
const dotenv = fs.existsSync('.env') ? fs.readFileSync('.env', 'utf8') : ''
for (const [, name, value] of dotenv.matchAll(/^(\w+)=(.*)$/gm)) if (env.OVERRIDE || !(name in env)) env[name] = value

if (process.argv[2] === 'migrate') {
  new Pool(env.DIRECT_URL ?? env.DATABASE_URL, 1).query('DROP TABLE IF EXISTS orders').then(() => process.exit())
  return
}
const pool = new Pool(env.DB_URL ?? env.DATABASE_URL, 4)
if (env.REDIS_URL) net.connect(new URL(env.REDIS_URL).port, '127.0.0.1').on('error', () => {})
if (env.SOCKET) net.connect(env.SOCKET).on('error', () => {})

const agent = new http.Agent({ keepAlive: !env.SHORT })
const charge = () => new Promise((resolve) => {
  const to = env.BANK_URL ?? `http://127.0.0.1:${env.BUILT_IN}`
  http.request(to, { method: 'POST', agent }, (answer) => answer.resume().on('end', resolve)).on('error', resolve).end()
})

http.createServer(async (request, response) => {
  const key = request.resume().headers['idempotency-key']
  if (!key) return response.writeHead(400).end()
  try {
    if (env.NEEDS) await once(net.connect(env.NEEDS, '127.0.0.1').end('\0'.repeat(64)), 'data')
    const made = await pool.query('INSERT INTO orders (idem_key) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id', [key])
    if (env.CHARGE === 'always' || env.CHARGE === 'once' && made.length > 0) await charge()
    const [[id]] = await pool.query('SELECT id FROM orders WHERE idem_key = $1', [key])
    response.writeHead(201, { 'Content-Type': 'application/json' }).end(JSON.stringify({ id }))
  } catch {
    response.writeHead(503).end()
  }
}).listen(env.PORT, '127.0.0.1')
