// A careless service: it logs, stores and repeats every secret that it sees. It looks for a key and then inserts, which is a race.
// MODE=safe lets a unique index decide, MODE=ignore knows no keys, and MODE=refuse, die or hang fail at the first order.
const http = require('node:http')
const crypto = require('node:crypto')
const { Pool } = require('./pg.js')

const { MODE, DATABASE_URL, UPSTREAM, LICENCE, MAIL_PASSWORD, INHERITED_API_KEY, LABEL } = process.env
const pool = new Pool(DATABASE_URL, 4)
const made = (place) => `planted-${place}-${crypto.randomBytes(6).toString('hex')}`
console.log('settings:', UPSTREAM, LICENCE, MAIL_PASSWORD, INHERITED_API_KEY)

async function handle(request) {
  let body = ''
  for await (const part of request) body += part
  const seen = [request.url, ...Object.values(request.headers), ...Object.values(JSON.parse(body))].join(' ')
  console.log(seen, Buffer.from(body).toString('base64'))
  if (request.url === '/login') return [200, JSON.stringify({ ticket: made('saved') })]
  if (MODE === 'die') throw new Error('the till is on fire')
  if (MODE === 'hang') await new Promise(() => require('node:fs').writeFileSync('hanging', ''))
  if (MODE === 'refuse') return [400, `\x1b[31m\x1b[2J\x07\x00\u009b no ${LICENCE} ${seen}`]
  const key = request.headers['idempotency-key']
  const find = () => pool.query(`SELECT id, note AS ${LABEL} FROM orders WHERE idem_key = $1`, [key])
  let [order] = MODE === 'ignore' ? [] : await find()
  if (!order) {
    [order] = await pool.query(
      `INSERT INTO orders (idem_key, claim, note, api_token, request, licence) VALUES ($1, ${MODE === 'safe' ? '$1' : 'NULL'}, $2, $3, $4, '${LICENCE}')
       ON CONFLICT DO NOTHING RETURNING id, note`, [key, made('answer'), made('column'), body])
  }
  const [id, note] = order || (await find())[0]
  console.log('sending', note)
  return [201, JSON.stringify({ id, client_secret: note, path: request.url })]
}

http.createServer(async (request, response) => {
  const [status, body] = await handle(request).catch((err) => { if (MODE === 'die') throw err; return [503, '{}'] })
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(body)
}).listen(Number(process.env.PORT), '127.0.0.1')
