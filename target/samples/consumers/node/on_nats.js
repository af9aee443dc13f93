const { connect, AckPolicy } = require('nats');
const { handle } = require('./book');

async function main() {
  const nats = await connect({ servers: process.env.NATS_URL, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
  const manager = await nats.jetstreamManager();
  await manager.streams.add({ name: 'BANK', subjects: ['transfers', 'booked'] });
  await manager.consumers.add('BANK', { durable_name: 'bookings', filter_subject: 'transfers', ack_policy: AckPolicy.Explicit });

  const js = nats.jetstream({ timeout: 2000 });
  const consumer = await js.consumers.get('BANK', 'bookings');
  for await (const message of await consumer.consume()) {
    await handle(message.json(), {
      ack: () => message.ackAck({ timeout: 2000 }),
      publish: (event) => js.publish('booked', JSON.stringify(event)),
    }).catch((err) => {
      console.error(err.message);
      message.nak();
    });
  }
}

main();
