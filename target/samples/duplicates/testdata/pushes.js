// With a port, a broker that sends each line back and takes acknowledgements in silence. Otherwise a service that uses it.
const net = require('node:net');
const lines = (socket, each) => require('node:readline').createInterface({ input: socket }).on('line', each).on('error', () => {});

if (process.argv[2]) {
  net.createServer(client => lines(client, line => line === 'ACK' || client.write(`${line}\n`))).listen(process.argv[2], '127.0.0.1');
} else {
  const broker = net.connect(process.env.BROKER.split(':')[1], '127.0.0.1');
  lines(broker, () => broker.write('ACK\n'));
  require('node:http').createServer((req, res) => {
    broker.write(`PUB ${req.headers['idempotency-key']}\n`);
    res.end('{}');
  }).listen(process.env.PORT, '127.0.0.1');
}
