// What the two services of the club have in common.
const { text } = require('node:stream/consumers');
const { Pool } = require('pg');

const ignore = () => {};
const db = new Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', ignore).on('connect', (client) => client.on('error', ignore));

// A route gets the body and the key. It returns false to refuse the request.
function serve(routes, port = process.env.PORT) {
  require('node:http').createServer(async (request, response) => {
    if (!routes[request.url]) return response.writeHead(404).end();
    try {
      const body = JSON.parse(await text(request) || '{}');
      const taken = await routes[request.url](body, request.headers['idempotency-key']);
      response.writeHead(taken === false ? 400 : 200, { 'Content-Type': 'application/json' }).end('{}');
    } catch {
      response.writeHead(503).end();
    }
  }).listen(port, '127.0.0.1');
}

module.exports = { broken: Boolean(process.env.BROKEN), db, ignore, serve };
