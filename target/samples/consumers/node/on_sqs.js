const sdk = require('@aws-sdk/client-sqs');
const { handle } = require('./book');

const sqs = new sdk.SQS({});

async function main() {
  const { QueueUrl: transfers } = await sqs.getQueueUrl({ QueueName: 'transfers' });
  const { QueueUrl: booked } = await sqs.getQueueUrl({ QueueName: 'booked' });
  for (;;) {
    const { Messages = [] } = await sqs.receiveMessage({ QueueUrl: transfers, WaitTimeSeconds: 20 });
    for (const { Body, ReceiptHandle } of Messages) {
      // A message that is not deleted comes again when its visibility time-out ends.
      await handle(JSON.parse(Body), {
        ack: () => sqs.deleteMessage({ QueueUrl: transfers, ReceiptHandle }),
        publish: (event) => sqs.sendMessage({ QueueUrl: booked, MessageBody: JSON.stringify(event) }),
      }).catch((err) => console.error(err.message));
    }
  }
}

main();
