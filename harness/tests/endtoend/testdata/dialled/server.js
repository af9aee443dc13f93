// An order service with addresses of its own, its migration and its worker. MISTAKE=points spends points at each attempt in
// Redis, and MISTAKE=worker ships without a claim.
const fs = require('node:fs'), http = require('node:http'), net = require('node:net')
const { Pool } = require('./pg')

const { env } = process
const dotenv = fs.existsSync('.env') ? fs.readFileSync('.env', 'utf8') : ''
for (const [, name, value] of dotenv.matchAll(/^(\w+)=(.*)$/gm)) if (env.OVERRIDE || !(name in env)) env[name] = value

const pool = new Pool(env.DB_URL ?? env.DATABASE_URL, 4)
const reader = env.READ_URL ? new Pool(env.READ_URL, 4) : pool

// It stands for a Redis that a start script launches.
if (env.OWN_POINTS) net.createServer((socket) => socket.end('+OK\r\n')).listen(env.POINTS_PORT)

// It fails for an error, and for the number 0.
const redis = (address, ...args) => new Promise((resolve, reject) => {
  const url = new URL(address)
  const command = `*${args.length}\r\n` + args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')
  const socket = net.connect(url.port || 6379, url.hostname).on('error', reject).on('close', reject)
  socket.once('data', (reply) => (/^(-|:0)/.test(reply) ? reject : resolve)(socket.destroy())).write(command)
})

// As real clients do, it asks until it gets an answer.
const findPrimary = () => redis(env.SENTINEL_URL, 'SENTINEL', 'get-master-addr-by-name', 'main').catch(findPrimary)

async function migrate() {
  const direct = new Pool(env.DIRECT_URL, 1)
  await direct.query('DROP TABLE IF EXISTS orders')
  await direct.query(fs.readFileSync('schema.sql', 'utf8'))
  process.exit()
}

async function ship() {
  if (env.MISTAKE !== 'worker') {
    return pool.query('WITH due AS (UPDATE orders SET shipped = true WHERE NOT shipped RETURNING id) INSERT INTO parcels (order_id) SELECT id FROM due')
  }
  for (const [id] of await pool.query('SELECT id FROM orders WHERE NOT shipped')) {
    await pool.query('INSERT INTO parcels (order_id) VALUES ($1)', [id])
    await pool.query('UPDATE orders SET shipped = true WHERE id = $1', [id])
  }
}
// With LAGS, the worker is prompt until it has had much to do.
const pause = async () => env.LAGS && (await pool.query('SELECT id FROM orders')).length < 60 ? 1 : env.LAGS ? 400 : 100
const work = () => ship().then(pause).catch(() => 100).then((ms) => setTimeout(work, ms))

const serve = () => http.createServer(async (request, response) => {
  const key = request.resume().headers['idempotency-key']
  if (!key) return response.writeHead(400).end()
  if (env.EXITS && pool.free.some((connection) => connection.dead)) process.exit(1) // it notices a broken connection only now
  try {
    await pool.query('INSERT INTO orders (idem_key) VALUES ($1) ON CONFLICT DO NOTHING', [key])
    const [[id]] = await reader.query('SELECT id FROM orders WHERE idem_key = $1', [key])
    if (env.REDIS_URL) await redis(env.REDIS_URL, 'SET', `order:${key}`, id)
    if (env.NEAR_URL) await redis(env.NEAR_URL, 'EXISTS', `order:${key}`)
    if (env.SENTINEL_URL) await findPrimary()
    if (env.PAGES_URL) {
      await redis(env.PAGES_URL, 'FLUSHALL')
      await redis(env.REDIS_URL, 'RENAME', `order:${key}`, `order:${key}`) // it fails if the key is gone
    }
    if (env.MISTAKE === 'points') await redis(env.REDIS_URL ?? `redis://${env.POINTS_HOST ?? 'points'}:${env.POINTS_PORT}`, 'DECRBY', 'points', '25')
    response.writeHead(201, { 'Content-Type': 'application/json' }).end(JSON.stringify({ id }))
  } catch {
    response.writeHead(503).end()
  }
}).listen(env.FIXED_PORT ?? env.PORT, '127.0.0.1')

const wipe = () => pool.query('DROP TABLE orders').then(() => pool.query(fs.readFileSync('schema.sql', 'utf8'))).then(serve)

;({ migrate, work }[process.argv[2]] ?? (env.WIPE ? wipe : serve))()
