const { Kafka, Partitioners, logLevel } = require('kafkajs');
const { handle } = require('./book');

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.ERROR });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: 'bookings', retry: { initialRetryTime: 20, maxRetryTime: 100 } });

async function main() {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'transfers' });
  await consumer.run({
    autoCommit: false,
    // If this throws, kafkajs fetches the record again.
    eachMessage: ({ topic, partition, message }) => handle(JSON.parse(message.value), {
      ack: () => consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]),
      publish: (event) => producer.send({ topic: 'booked', messages: [{ value: JSON.stringify(event) }] }),
    }),
  });
}

main();
