// Each route saves one note for each key. They differ in what they need from the memory of the process.
const express = require('express'), { randomBytes } = require('crypto')
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const sessions = new Map()
let open = false

const csrfOf = request => sessions.get(/sid=(\w+)/.exec(request.get('Cookie'))?.[1])

function save(request, answer) {
  const key = request.get('Idempotency-Key')
  if (!key) return answer.sendStatus(400)
  pool.query('INSERT INTO notes VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, request.body.length ?? 0])
    .then(() => answer.json({ key }), () => answer.sendStatus(503))
}

express()
  .use(express.urlencoded({ extended: false }), express.raw({ type: 'image/png', limit: '1mb' }))
  .post('/open', (_, answer) => answer.json(open = true))
  .post('/guarded', (request, answer) => open ? save(request, answer) : answer.sendStatus(409))
  .post('/bonus', async (request, answer) => {
    if (open) await pool.query('INSERT INTO bonuses DEFAULT VALUES')
    save(request, answer)
  })
  .post('/login', (_, answer) => {
    const id = randomBytes(12).toString('hex')
    sessions.set(id, '+/' + randomBytes(12).toString('hex'))
    answer.cookie('sid', id).sendStatus(204)
  })
  .get('/form', (request, answer) => answer.send(`<input type="hidden" name="proof" value="${csrfOf(request)}">`))
  // Without a session it shows the log-in, with the status of a success.
  .post('/private', (request, answer) => csrfOf(request) === request.body.proof ? save(request, answer) : answer.send('Log in'))
  .post('/photo', (request, answer) => request.body.every((byte, at) => byte === at % 251) ? save(request, answer) : answer.sendStatus(422))
  .listen(process.env.PORT)
