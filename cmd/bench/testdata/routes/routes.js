// A correct service with ROUTES routes, its schema and its suite. Each route books an entry and moves a balance of its own.
const { randomUUID } = require('node:crypto')

const letter = (n) => String.fromCharCode(97 + (n % 26))
const names = Array.from({ length: Number(process.env.ROUTES) }, (_, n) => `books_${letter(Math.floor(n / 26))}${letter(n)}`)

function schema() {
  console.log('CREATE TABLE balances (book text PRIMARY KEY, cents bigint NOT NULL);')
  for (const name of names) {
    console.log(`CREATE TABLE ${name} (id bigserial PRIMARY KEY, idem_key text UNIQUE NOT NULL, cents int NOT NULL);`)
    console.log(`INSERT INTO balances VALUES ('${name}', 100000000);`)
  }
}

async function book(client, name, key, cents) {
  await client.query('BEGIN')
  const added = await client.query(`INSERT INTO ${name} (idem_key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING`, [key, cents])
  const paid = added.rowCount && await client.query('UPDATE balances SET cents = cents - $1 WHERE book = $2 AND cents >= $1', [cents, name])
  if (paid && !paid.rowCount) return client.query('ROLLBACK').then(() => [402, { error: 'the balance is too low' }])
  const { rows: [entry] } = await client.query(`SELECT id, cents FROM ${name} WHERE idem_key = $1`, [key])
  await client.query('COMMIT')
  return entry.cents === cents ? [201, entry] : [422, { error: 'this key belongs to another entry' }]
}

function serve() {
  const express = require('express')
  const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL })
  pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {})) // the pool opens another connection
  const app = express().use(express.json())
  for (const name of names) {
    app.post(`/${name}`, async (request, response) => {
      const key = request.get('Idempotency-Key'), cents = request.body?.cents
      if (!key || !Number.isInteger(cents) || cents < 1) return response.status(400).json({ error: 'send a key and cents' })
      let client
      try {
        client = await pool.connect()
        const [status, body] = await book(client, name, key, cents)
        client.release()
        response.status(status).json(body)
      } catch (error) {
        client?.release(error)
        response.status(503).json({ error: 'try again' })
      }
    })
  }
  app.listen(process.env.PORT, '127.0.0.1')
}

async function suite() {
  for (const name of names) {
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID() }
    const answer = await fetch(`http://127.0.0.1:${process.env.PORT}/${name}`, { method: 'POST', headers, body: '{"cents": 500}' })
    if (answer.status !== 201) throw new Error(`${name}: ${answer.status}`)
  }
}

({ schema, serve, suite })[process.argv[2]]()
