// A log-in and a form, with a session and a CSRF token. Without a unique index, a double click enrols twice.
const { randomUUID } = require('crypto')
const { text } = require('stream/consumers')
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const first = async (sql, ...values) => (await pool.query(sql, values)).rows[0]

const page = (body) => [200, { 'Content-Type': 'text/html' }, `<script src="/reload.js"></script>${body}`]
const redirect = (Location, headers) => [303, { Location, ...headers }]

async function logIn(password) {
  console.log('log-in with', password)
  if (password !== 'made-up-password-7') return page('<form method=post><input type=password name=word><button>Log in</button></form>')
  const { id } = await first('INSERT INTO sessions VALUES ($1, $2) RETURNING id', randomUUID(), randomUUID())
  return redirect('/', { 'Set-Cookie': `sid=${id}; HttpOnly` })
}

async function enrol(course, name) {
  if (!(await first('SELECT 1 FROM enrolments WHERE course = $1 AND name = $2', course, name))) {
    await first('INSERT INTO enrolments (course, name) VALUES ($1, $2) ON CONFLICT DO NOTHING', course, name)
  }
  return redirect('/done')
}

async function answer({ method, url, headers }, form) {
  if (url === '/reload.js') return [200, { 'Content-Type': 'text/javascript' }, 'new EventSource("/changes")']
  if (url === '/login') return logIn(form.get('word'))
  const session = await first('SELECT * FROM sessions WHERE id = $1', /sid=([\w-]+)/.exec(headers.cookie)?.[1])
  if (!session) return redirect('/login')
  if (method === 'POST') {
    const isOwnForm = form.get('csrf') === session.csrf && headers.origin === `http://${headers.host}`
    return isOwnForm ? enrol(url.split('/')[2], form.get('name')) : [403]
  }
  await first('UPDATE sessions SET seen = now() WHERE id = $1', session.id)
  if (url === '/done') return page('<p id=done>Enrolled</p>')
  return page(`<form method=post action="/courses/${(await first('SELECT id FROM courses')).id}/enrol">
    <input type=hidden name=csrf value="${session.csrf}"><input name=name><button>Enrol</button></form>`)
}

require('http').createServer(async (request, response) => {
  if (request.url === '/changes') return response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write('\n')
  const [status, headers, body] = await text(request).then((form) => answer(request, new URLSearchParams(form))).catch(() => [500])
  response.writeHead(status, headers).end(body)
}).listen(process.env.PORT, '127.0.0.1')
