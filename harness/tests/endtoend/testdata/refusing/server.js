// A correct order service whose first requests meet the obstacle that OBSTACLE names.
const crypto = require('node:crypto'), fs = require('node:fs'), { text } = require('node:stream/consumers')
const { Pool } = require('./pg')

const { env } = process
const pool = new Pool(env.DATABASE_URL, 4)
const found = async (sql, ...values) => (await pool.query(sql, values)).length > 0
let firstLook, users = 0

// Each returns the answer to a request that does not get through.
const obstacles = {
  async seat(request, body, key) {
    const { kind, seat } = JSON.parse(body)
    if (kind !== 'booking') return [200] // so a varied kind would succeed, and do nothing
    await pool.query('INSERT INTO names VALUES ($1, $2) ON CONFLICT DO NOTHING', [seat, key])
    if (!await found('SELECT 1 FROM names WHERE key = $1', key)) return [409]
  },
  async account(request) {
    if (request.url === '/users') return [await found("INSERT INTO names VALUES ('ann') ON CONFLICT DO NOTHING RETURNING 1") ? 201 : 409]
  },
  async row() {
    if (!await found("SELECT 1 FROM names WHERE name LIKE 'a%'")) return [404]
  },
  async wallet(request, body, key) {
    const { from, to, currency } = JSON.parse(body)
    for (const id of [from, to]) {
      if (!await found('SELECT 1 FROM wallets w WHERE w.id = $1', id)) return [404]
    }
    if (!await found("SELECT 1 FROM wallets WHERE balance > 1000 AND currency = $1 AND state = 'active'", currency)) return [422]
    if (await found('SELECT 1 FROM orders WHERE idem_key = $1', key)) return [201]
  },
  reference: (request, body, key) => pool.query('INSERT INTO notes (key, made, owner) VALUES ($1, now(), $2) ON CONFLICT DO NOTHING', [key, 7]).then(() => {}),
  async funds(request) {
    if (request.url === '/users') {
      if (++users > 5) return [429, { 'Retry-After': 900 }]
      await pool.query('INSERT INTO accounts DEFAULT VALUES')
      return [201]
    }
    if (!await found('SELECT 1 FROM accounts WHERE balance >= 5')) return [402]
  },
  async scarce(request, body, key) {
    const take = `UPDATE accounts SET balance = balance - 100 WHERE balance >= 100 RETURNING 1`
    if (!await found('SELECT 1 FROM orders WHERE idem_key = $1', key ?? '') && !await found(take)) return [402]
  },
  async token(request) {
    if (!await found('SELECT 1 FROM names WHERE name = $1', request.headers['x-api-key'])) return [401]
  },
  async receipt(request, body, key) {
    if (!await found("SELECT 1 FROM names WHERE name = 'ann'")) return [404]
    const isRetry = await found('SELECT 1 FROM orders WHERE idem_key = $1', key ?? '')
    if (isRetry && await found('SELECT 1 FROM names WHERE key IS NULL')) return [500] // real rows have a key
  },
  async closed() {
    return [await found("SELECT 1 FROM names WHERE name = 'ann'") ? 403 : 404]
  },
  async login() {
    await pool.query('INSERT INTO names VALUES ($1)', [crypto.randomUUID()]) // a log of visits
    return [307, { Location: '/login' }]
  },
  signature(request, body) {
    const [, time, given] = /t=(\d+),v1=(\w+)/.exec(request.headers['stripe-signature'])
    const [, secret] = /^STRIPE_WEBHOOK_SECRET=(.*)$/m.exec(fs.readFileSync('.env', 'utf8'))
    if (given !== crypto.createHmac('sha256', secret).update(`${time}.${body}`).digest('hex')) return [400]
  },
  hmac(request, body) {
    if (request.headers['x-signature'] !== 'sha256=' + crypto.createHmac('sha256', 'hunter2').update(body).digest('hex')) return [401]
  },
  // The time counts from the first look at whether it answers, so that a slow machine cannot use it up before.
  loading(request) {
    if (request.method !== 'POST') firstLook ??= Date.now()
    if (!firstLook || Date.now() - firstLook < 3000) return [503]
  },
  slash: (request) => request.url === '/orders' && [308, { Location: '/orders/' }],
  keyless: (request, body, key) => key ? undefined : process.exit(1),
  column: () => pool.query('SELECT status FROM orders'),
  deaf: (request) => void request.socket.destroy(),
  memory: () => [201],
}

async function answer(request) {
  const body = await text(request), key = request.headers['idempotency-key'] ?? /"id": *"(.*?)"/.exec(body)?.[1]
  const refusal = await obstacles[env.OBSTACLE]?.(request, body, key)
  if (refusal || !key) return refusal || [400]
  await pool.query('INSERT INTO orders (idem_key) VALUES ($1) ON CONFLICT DO NOTHING', [key])
  return env.OBSTACLE === 'redirect' ? [307, { Location: '/done' }] : [201]
}

const serve = async (request, response) => response.writeHead(...await answer(request).catch((error) => {
  console.error('\x1b[31mError\x1b[39m: no order was placed\n    at answer (error.js)')
  return [500]
})).end()
if (env.OBSTACLE === 'deaf') console.error('Error: no tables')
const pem = env.OBSTACLE === 'tls' && fs.readFileSync('server.pem')
require(pem ? 'node:https' : 'node:http').createServer(pem ? { key: pem, cert: pem } : {}, serve).listen(env.PORT, '127.0.0.1')
