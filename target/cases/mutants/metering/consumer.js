import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';
import { Refusal, demand, one, positive, transactionUnless, uniqueIndexUnless, without } from '../lib/service.js';

function parse(message) {
  const event = JSON.parse(message.content);
  demand(typeof event?.id === 'string' && /^[^\0]{1,255}$/.test(event.id), 400, 'invalid id');
  demand(positive(event.meter) && positive(event.units), 400, 'invalid meter or units');
  return event;
}

async function bill(db, event) {
  if (await one(db, 'SELECT 1 FROM readings WHERE event_id = $1', [event.id])) {
    return;
  }
  const lock = without('row-lock') ? '' : 'FOR UPDATE';
  const meter = await one(db, `SELECT * FROM meters WHERE id = $1 ${lock}`, [event.meter]);
  demand(meter, 404, 'no such meter');
  const created = await one(db, `INSERT INTO readings (event_id, meter, units) VALUES ($1, $2, $3)
    ON CONFLICT DO NOTHING RETURNING id`, [event.id, event.meter, event.units]);
  if (created) {
    const owed = BigInt(meter.owed_cents) + BigInt(event.units) * BigInt(meter.cents_per_unit);
    await db.query('UPDATE meters SET owed_cents = $2 WHERE id = $1', [meter.id, owed]);
  }
}

async function handle(channel, message) {
  let acknowledged = false;
  try {
    const event = parse(message);
    await transactionUnless('transaction', async (db) => {
      await bill(db, event);
      if (without('ack-after-commit')) {
        channel.ack(message);
        acknowledged = true;
      }
    });
    if (!acknowledged) {
      channel.ack(message, without('single-ack'));
    }
  } catch (error) {
    console.error(error.message);
    if (acknowledged) {
      return;
    }
    const invalid = error instanceof Refusal || error instanceof SyntaxError;
    const requeue = !invalid && !without('requeue');
    if (requeue) {
      await sleep(200); // Do not spin while the database is away.
    }
    channel.nack(message, false, requeue);
  }
}

// The supervisor starts a new process, and the broker delivers the open messages again.
function exit(error) {
  console.error('broker:', error?.message ?? 'closed');
  process.exit(1);
}

await uniqueIndexUnless('unique-index', 'readings_event', 'readings (event_id)');
const connection = await amqp.connect(process.env.AMQP_URL ?? 'amqp://localhost');
connection.on('error', exit).on('close', exit);
const channel = await connection.createChannel();
channel.on('error', exit).on('close', exit);
await channel.assertQueue('readings', { durable: true });
await channel.prefetch(8);
await channel.consume('readings', (message) => (message ? handle(channel, message).catch(exit) : exit()));
console.log('ready');
