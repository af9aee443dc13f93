// Hands out a ticket twice if two duplicates meet. The first request whose stacks are read gives up, as one does
// whose transaction expires while the process loads its source maps.
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
let expires = false
process.once('SIGURG', () => { expires = true })

async function issue(key) {
  if (expires) {
    expires = false
    return 500
  }
  const known = await pool.query('SELECT FROM tickets WHERE key = $1', [key])
  if (!known.rowCount) await pool.query('INSERT INTO tickets (key) VALUES ($1)', [key])
  return 201
}

require('node:http').createServer(async (request, answer) => {
  const key = request.headers['idempotency-key']
  answer.writeHead(key ? await issue(key).catch(() => 500) : 400).end()
}).listen(process.env.PORT)
