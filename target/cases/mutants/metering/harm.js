import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';
import { compare, until } from '../lib/lab.js';

const connection = await amqp.connect(process.env.HARM_AMQP);
const channel = await connection.createConfirmChannel();

function publish(id, meter = 1) {
  channel.sendToQueue('readings', Buffer.from(JSON.stringify({ id, meter, units: 10 })));
  return channel.waitForConfirms();
}

const together = (first, second) => (lab) => lab.lineUp('readings', () => publish(first), () => publish(second));

const fault = (atCommit) => async (lab) => {
  await lab.failOnce('UPDATE ON meters', atCommit);
  await publish('a');
  await until('the fault', () => lab.row('SELECT 1 FROM faults WHERE is_called'));
};

async function overtakeAndKill(lab) {
  await lab.hold('SELECT 1 FROM meters WHERE id = 1 FOR UPDATE');
  await publish('slow', 1);
  await lab.blocked(1);
  await publish('fast', 2);
  await until('the second reading', () => lab.row('SELECT 1 FROM readings'));
  await sleep(1000); // AMQP does not show when an acknowledgement has arrived.
  await lab.kill();
  await lab.release();
  await lab.start('consumer.js');
}

await compare(import.meta.url, {
  async setup(lab) {
    await channel.deleteQueue('readings');
    lab.env.AMQP_URL = process.env.HARM_AMQP;
    await lab.start('consumer.js');
  },
  async facts(lab) {
    await sleep(1500); // After an error the consumer may have no connection, which looks quiet.
    await lab.quiet(1500);
    // Without a consumer, unacknowledged messages count as queued.
    await lab.kill();
    await until('no consumer', async () => (await channel.checkQueue('readings')).consumerCount === 0);
    const { messageCount } = await channel.checkQueue('readings');
    const row = await lab.row(`SELECT (SELECT count(*) FROM readings) AS readings, sum(owed_cents)::int AS owed
      FROM meters`);
    return { ...row, queued: messageCount };
  },
  cases: [
    ['unique-index', together('a', 'a'), [1, 300, 0], [2, 600, 0]],
    ['row-lock', together('a', 'b'), [2, 600, 0], [2, 300, 0]],
    ['transaction', fault(false), [1, 300, 0], [1, 0, 0]],
    ['ack-after-commit', fault(true), [1, 300, 0], [0, 0, 0]],
    ['requeue', fault(false), [1, 300, 0], [0, 0, 0]],
    ['single-ack', overtakeAndKill, [2, 600, 0], [1, 300, 0]],
  ],
});
await connection.close();
