// POST /transfers queues a transfer for on_rabbitmq.js. A retry queues it again, and the consumer skips the copy.
const amqp = require('amqplib');
const http = require('node:http');
const { buffer } = require('node:stream/consumers');

let channel; // a promise, while the connection lasts

async function connect() {
  const connection = await amqp.connect(process.env.AMQP_URL, { noDelay: true });
  connection.on('error', report).on('close', () => { channel = undefined; });
  const opened = (await connection.createConfirmChannel()).on('error', report);
  await opened.assertQueue('transfers', { durable: true });
  return opened;
}

async function queue(body) {
  channel ??= connect().catch((err) => { channel = undefined; throw err; });
  const opened = await channel;
  await new Promise((resolve, reject) => {
    opened.sendToQueue('transfers', body, { persistent: true }, (err) => (err ? reject(err) : resolve()));
  });
}

const report = (err) => console.error(err.message);

http.createServer((request, response) => {
  if (request.method !== 'POST') return response.end();
  buffer(request).then(queue).then(() => 202, (err) => { report(err); return 503; })
    .then((status) => response.writeHead(status).end());
}).listen(process.env.PORT, '127.0.0.1');
