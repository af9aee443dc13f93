// Tries a record again and again until its work is done, as is usual with kafka-go and Sarama.
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, Partitioners, logLevel } = require('kafkajs');
const { handle } = require('./book');

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: 'bookings' });

async function eachMessage({ topic, partition, message }) {
  const broker = {
    ack: () => consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]),
    publish: (event) => producer.send({ topic: 'booked', messages: [{ value: JSON.stringify(event) }] }),
  };
  for (;;) {
    try {
      return await handle(JSON.parse(message.value), broker);
    } catch (err) {
      console.error(err.message);
      await sleep(100);
    }
  }
}

async function main() {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'transfers' });
  await consumer.run({ autoCommit: false, eachMessage });
}

main();
