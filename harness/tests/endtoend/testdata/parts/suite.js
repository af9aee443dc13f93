// A test suite for server.js. It empties the stores of .env.test, and orders at BASE_URL, or at the URL in base.txt.
const fs = require('node:fs'), net = require('node:net'), { once } = require('node:events')
const { Pool } = require('./pg')

const { env } = process
for (const [, name, value] of fs.readFileSync('.env.test', 'utf8').matchAll(/^(\w+)=(.*)$/gm)) env[name] ??= value

async function run() {
  const logIn = `${env.TEST_DB_USER}:${env.TEST_DB_PASSWORD}`
  await new Pool(`postgres://${logIn}@${env.TEST_DB_HOST}:${env.TEST_DB_PORT}/${env.TEST_DB_NAME}`, 1).query('TRUNCATE orders')
  const cache = net.connect(env.TEST_REDIS_PORT, env.TEST_REDIS_HOST)
  cache.write('*1\r\n$8\r\nFLUSHALL\r\n')
  await once(cache, 'data')
  const base = env.BASE_URL ?? fs.readFileSync('base.txt', 'utf8')
  await fetch(base + '/orders', { method: 'POST', headers: { 'Idempotency-Key': 'first-order' } })
  process.exit()
}
run()
