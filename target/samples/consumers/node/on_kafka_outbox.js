// A consumer with the defaults of KafkaJS. The table handled is its outbox, from which a relay publishes the events.
const { Kafka, Partitioners, logLevel } = require('kafkajs');
const { Pool } = require('pg');

const report = (err) => console.error(err.message);
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', report);
pool.on('connect', (db) => db.on('error', report));

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: 'bookings' });

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    await work(db);
    await db.query('COMMIT');
  } catch (err) {
    db.release(err); // closes the connection, which rolls back
    throw err;
  }
  db.release();
}

async function book(db, { id, amount }) {
  const marked = await db.query('INSERT INTO handled (transfer) VALUES ($1) ON CONFLICT DO NOTHING', [id]);
  if (marked.rowCount === 1) await db.query('INSERT INTO bookings (transfer, amount) VALUES ($1, $2)', [id, amount]);
}

async function relay(db) {
  const { rows } = await db.query('SELECT transfer FROM handled WHERE NOT announced LIMIT 50 FOR UPDATE SKIP LOCKED');
  for (const { transfer } of rows) {
    await producer.send({ topic: 'booked', messages: [{ value: JSON.stringify({ transfer }) }] });
    await db.query('UPDATE handled SET announced = true WHERE transfer = $1', [transfer]);
  }
}

async function main() {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'transfers' });
  await consumer.run({ eachMessage: ({ message }) => transaction((db) => book(db, JSON.parse(message.value))) });
  for (;;) {
    await transaction(relay).catch(report);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

main();
