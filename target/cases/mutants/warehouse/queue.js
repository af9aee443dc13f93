import { Queue } from 'bullmq';

export const connection = { url: process.env.REDIS_URL ?? 'redis://localhost:6379' };

const queue = new Queue('shipping', {
  connection,
  defaultJobOptions: { attempts: 20, backoff: { type: 'exponential', delay: 500 }, removeOnComplete: true },
});
queue.on('error', (error) => console.error('queue:', error.message));

export async function enqueue(orderIds) {
  for (const orderId of orderIds) {
    await queue.add('ship', { orderId }, { jobId: orderId });
  }
}
