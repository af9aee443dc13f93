// A request without a key orders a sheet with some labels, once for each size. A large sheet leaves the folder LARGE.
const { pool } = require('./orders')

require('http').createServer(async (request, response) => {
  const { labels } = await require('stream/consumers').json(request).catch(() => ({}))
  if (labels > 5000) require('fs').mkdirSync(process.env.LARGE, { recursive: true })
  if (!(labels > 0 && labels <= 5000)) return response.writeHead(400).end()
  const sheet = `INSERT INTO orders (key, amount) SELECT $1::int || '-' || n, $1 FROM generate_series(1, $1) AS n ON CONFLICT DO NOTHING`
  response.writeHead(await pool.query(sheet, [labels]).then(() => 201, () => 503)).end()
}).listen(process.env.PORT)
