// One file of a suite: it makes the tables anew, and calls a route of its own server.
const fs = require('node:fs')
const { pool, server } = require('../server')

async function test(path) {
  const statements = 'DROP TABLE IF EXISTS notes, tags, owners;' + fs.readFileSync('schema.sql') + fs.readFileSync('seed.sql')
  for (const sql of statements.trim().split(';').filter(Boolean)) await pool.query(sql)
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${server.address().port}${path}`
  const answer = await fetch(url, { method: 'POST', headers: { 'Idempotency-Key': crypto.randomUUID() } })
  process.exit(answer.ok ? 0 : 1)
}

test(process.argv[2])
