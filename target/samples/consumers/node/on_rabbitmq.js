const amqp = require('amqplib');
const { handle } = require('./book');

// consume returns when the connection has ended. RabbitMQ then delivers again what was not acknowledged.
async function consume() {
  const connection = await amqp.connect(process.env.AMQP_URL, { noDelay: true });
  const closed = new Promise((resolve) => connection.on('close', resolve).on('error', report));
  const channel = (await connection.createConfirmChannel()).on('error', report);
  await channel.assertQueue('transfers', { durable: true });
  await channel.assertQueue('booked', { durable: true });
  await channel.prefetch(10);
  await channel.consume('transfers', (message) => {
    let acknowledged = false;
    handle(JSON.parse(message.content), {
      ack: () => { channel.ack(message); acknowledged = true; },
      publish: (event) => new Promise((resolve, reject) => channel.sendToQueue(
        'booked', Buffer.from(JSON.stringify(event)), { persistent: true }, (err) => (err ? reject(err) : resolve()))),
    }).catch((err) => { report(err); if (!acknowledged) channel.nack(message); }).catch(report);
  });
  await closed;
}

const report = (err) => console.error(err.message);

async function main() {
  for (;;) {
    await consume().catch(report);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

main();
