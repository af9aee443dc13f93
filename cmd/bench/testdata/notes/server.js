// An API with two correct routes. Its tests make their tables anew in each file.
const http = require('node:http')
const { Pool } = require('./pg')

const pool = new Pool(process.env.DATABASE_URL, 4)

const server = http.createServer(async (request, response) => {
  const table = { '/notes': 'notes', '/tags': 'tags' }[request.url]
  const key = request.resume().headers['idempotency-key']
  if (!table || !key) return response.writeHead(400).end()
  try {
    await pool.query(`INSERT INTO ${table} (key, owner) VALUES ($1, 1) ON CONFLICT DO NOTHING`, [key])
    response.writeHead(201).end()
  } catch (err) {
    console.error(err.message)
    response.writeHead(503).end()
  }
})

if (require.main === module) server.listen(process.env.PORT)
module.exports = { pool, server }
