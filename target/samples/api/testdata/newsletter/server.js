// Broken: a retry sends each reader another letter. Without readers, it looks correct.
const db = global.mock || new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const server = require('express')().post('/editions', async (request, answer) => {
  const key = [request.get('Idempotency-Key')]
  try {
    await db.query('WITH e AS (INSERT INTO editions VALUES ($1) ON CONFLICT DO NOTHING) INSERT INTO letters SELECT $1 FROM readers', key)
    answer.json({})
  } catch { answer.sendStatus(503) }
}).listen(process.env.PORT)
module.exports = async () => {
  await db.query('INSERT INTO readers VALUES (1)')
  await fetch('http://localhost:' + server.address().port + '/editions', { method: 'POST', headers: { 'Idempotency-Key': 'first-edition' } })
  process.exit()
}
