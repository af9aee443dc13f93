// Correct while it runs. It has no store, so a kill ends its reader together with its keys.
const tickets = new Map();
let joined = false;

require('node:http').createServer((request, response) => {
  const key = request.headers['idempotency-key'];
  joined ||= request.url === '/readers';
  if (!joined) return response.writeHead(404).end();
  if (request.url === '/tickets' && !key) return response.writeHead(400).end();
  if (!tickets.has(key)) tickets.set(key, require('node:crypto').randomUUID());
  response.writeHead(201, { 'Content-Type': 'application/json' }).end(JSON.stringify({ id: tickets.get(key) }));
}).listen(process.env.PORT, '127.0.0.1');
