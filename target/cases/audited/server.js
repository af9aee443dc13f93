// An order service after ADR-0138. Its trades hold no key, and one table audits trades and replays. MISTAKE chooses a fault:
//   audit  a replay writes the journal entry of a trade
//   budget no fault: after 300 trades, each further one is refused
//   split  the trade commits first, and a second commit completes its key. A retired key stays so, or a late duplicate would trade again
const http = require('node:http')
const { createHash } = require('node:crypto')
const { json } = require('node:stream/consumers')
const { Pool } = require('pg')

const mistake = process.env.MISTAKE
const db = new Pool({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000 })
db.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))

const refusal = (status, error) => [status, { error }]

async function duplicate(key, digest) {
  const [old] = (await db.query("SELECT *, locked_at < now() - interval '3 s' AS stale FROM claims WHERE key = $1", [key])).rows
  if (old && old.digest !== digest) return refusal(422, 'idempotency_key_body_mismatch')
  if (old?.state === 'completed') {
    await db.query('INSERT INTO journal (event, digest) VALUES ($1, $2)', [mistake === 'audit' ? 'trade.booked' : 'trade.resent', digest])
    return [201, { ...old.answer, idempotency_replayed: true }]
  }
  if (old?.state === 'retired') return refusal(409, 'idempotency_previous_failed')
  const retire = mistake === 'split' ? "UPDATE claims SET state = 'retired'" : 'DELETE FROM claims'
  const freed = old?.stale && (await db.query(`${retire} WHERE id = $1 AND state = 'in_flight'`, [old.id])).rowCount
  return refusal(409, freed ? 'idempotency_previous_failed' : 'idempotency_in_flight')
}

async function complete(on, claim, answer) {
  const done = await on.query("UPDATE claims SET state = 'completed', answer = $2 WHERE id = $1 AND state = 'in_flight'", [claim, answer])
  if (!done.rowCount) throw new Error('the claim was retired')
}

async function book({ ticker, lots }, claim) {
  if (mistake === 'budget' && (await db.query('SELECT FROM trades OFFSET 300 LIMIT 1')).rowCount) {
    await db.query('DELETE FROM claims WHERE id = $1', [claim])
    return refusal(403, 'budget_spent')
  }
  const tx = await db.connect()
  try {
    await tx.query('BEGIN')
    await tx.query('UPDATE wallets SET cents = cents - $1', [lots * 250])
    const [trade] = (await tx.query('INSERT INTO trades (ticker, lots) VALUES ($1, $2) RETURNING id::int, ticker', [ticker, lots])).rows
    await tx.query("INSERT INTO journal (event, trade_id) VALUES ('trade.booked', $1)", [trade.id])
    if (claim && mistake !== 'split') await complete(tx, claim, trade)
    await tx.query('COMMIT')
    if (claim && mistake === 'split') await complete(tx, claim, trade)
    tx.release()
    return [201, trade]
  } catch (err) {
    tx.release(true)
    throw err
  }
}

async function answer(req) {
  if (req.url !== '/trades') return refusal(404, 'not_found')
  const key = req.headers['idempotency-key']
  const order = await json(req)
  if (key === undefined) return book(order)
  if (!/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(key)) return refusal(400, 'Idempotency-Key must be a UUID string')
  const digest = createHash('sha256').update(JSON.stringify(order, Object.keys(order).sort())).digest('hex')
  const [claim] = (await db.query('INSERT INTO claims (key, digest) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id', [key, digest])).rows
  return claim ? book(order, claim.id) : duplicate(key, digest)
}

http.createServer(async (req, res) => {
  const [status, body] = await answer(req).catch(() => refusal(503, 'idempotency_store_unavailable'))
  res.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
}).listen(process.env.PORT, '127.0.0.1')
