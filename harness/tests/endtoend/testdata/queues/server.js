// A correct order service that calls AWS as its SDK for JavaScript does: the profile wins over the keys in the
// environment, and the host of the queue's URL over the endpoint.
const fs = require('node:fs'), { env } = process
const pool = new (require('./pg').Pool)(env.DATABASE_URL, 4)
for (const [, name, value] of fs.readFileSync('.env', 'utf8').matchAll(/^(\w+)=(.*)$/gm)) env[name] ??= value
const queue = env.QUEUE_URL ?? 'http://localhost:4566/000000000000/orders'
const keyID = /\[dev\]\naws_access_key_id = (\w+)/.exec(fs.readFileSync(env.AWS_SHARED_CREDENTIALS_FILE, 'utf8'))[1]

const call = (service, headers, body) => new Promise((resolve, reject) => {
  headers.Authorization = `AWS4-HMAC-SHA256 Credential=${keyID}/20260101/us-east-1/${service}/aws4_request`
  require('node:http').request(new URL(queue).origin, { method: 'POST', headers, agent: false }, (answer) => {
    require('node:stream/consumers').text(answer).then((text) => answer.statusCode === 200 ? resolve(text) : reject(new Error(text)))
  }).on('error', reject).end(JSON.stringify(body))
})

require('node:http').createServer(async (request, response) => {
  const key = request.resume().headers['idempotency-key']
  if (!key) return response.writeHead(400).end()
  try {
    if (env.QUEUE_URL && keyID !== 'idemstorm') throw new Error('it signs as the user')
    const made = await pool.query('INSERT INTO orders (idem_key) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id', [key])
    if (made.length > 0) {
      if (!env.QUEUE_URL) await call('s3', {}, { key })
      const sent = await call('sqs', { 'X-Amz-Target': 'AmazonSQS.SendMessage' }, { QueueUrl: queue, MessageBody: key })
      if (!JSON.parse(sent).MessageId) throw new Error('no queue has answered')
    }
    response.writeHead(201).end(key)
  } catch (e) {
    response.writeHead(503).end(e.message)
  }
}).listen(env.PORT, '127.0.0.1')
