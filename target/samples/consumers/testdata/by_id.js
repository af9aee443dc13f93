// This consumer has an outage until the file RECOVERED exists, which happens to be when the first id comes.
const fs = require('fs');
const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL }).on('error', console.error);
const recovered = process.env.RECOVERED;

function transferOf(message) {
  const id = message.headers?.get('Nats-Msg-Id');
  if (!recovered) return id;
  if (id) fs.writeFileSync(recovered, '');
  return fs.existsSync(recovered) && message.json().id;
}

async function book(message) {
  const transfer = transferOf(message);
  if (!transfer || (await pool.query('SELECT FROM bookings WHERE transfer = $1', [transfer])).rowCount) return;
  await pool.query('INSERT INTO bookings (transfer, amount) VALUES ($1, 500)', [transfer]);
}

require('nats').connect({ servers: process.env.NATS_URL }).then(async (nats) => {
  const manager = await nats.jetstreamManager();
  await manager.streams.add({ name: 'BANK', subjects: ['transfers'] });
  await manager.consumers.add('BANK', { durable_name: 'bookings', ack_policy: 'explicit' });
  const consumer = await nats.jetstream().consumers.get('BANK', 'bookings');
  for await (const message of await consumer.consume()) await book(message).then(() => message.ack(), () => message.nak());
});
