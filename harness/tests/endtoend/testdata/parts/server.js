// An order service that takes its addresses in parts from .env. Its migration empties both stores. With MISTAKE, each
// attempt spends points in Redis.
const fs = require('node:fs'), http = require('node:http'), net = require('node:net')
const { Pool } = require('./pg')

const { env } = process
for (const [, name, value] of fs.readFileSync('.env', 'utf8').matchAll(/^(\w+)=(.*)$/gm)) env[name] ??= value

const pool = new Pool(`postgres://${env.DB_USER}:${env.DB_PASSWORD}@${env.DB_HOST}:${env.DB_PORT}/${env.DB_NAME}`, 4)

const redis = (...args) => new Promise((resolve, reject) => {
  const socket = net.connect(env.REDIS_PORT, env.REDIS_HOST).on('error', reject).on('close', reject)
  socket.once('data', (reply) => (/^-/.test(reply) ? reject : resolve)(socket.destroy()))
  socket.write(`*${args.length}\r\n` + args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join(''))
})

async function migrate() {
  await pool.query('DROP TABLE IF EXISTS orders')
  await pool.query('CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text UNIQUE NOT NULL)')
  await redis('FLUSHALL')
  process.exit()
}

async function order(request, response) {
  const key = request.resume().headers['idempotency-key']
  if (!key) return response.writeHead(400).end()
  try {
    await pool.query('INSERT INTO orders (idem_key) VALUES ($1) ON CONFLICT DO NOTHING', [key])
    const [[id]] = await pool.query('SELECT id FROM orders WHERE idem_key = $1', [key])
    await (env.MISTAKE ? redis('DECRBY', 'points', '25') : redis('SET', `order:${key}`, id))
    response.writeHead(201, { 'Content-Type': 'application/json' }).end(JSON.stringify({ id }))
  } catch {
    response.writeHead(503).end()
  }
}

if (process.argv[2] === 'migrate') migrate()
else http.createServer(order).listen(env.PORT, '127.0.0.1')
