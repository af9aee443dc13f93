import { Worker } from 'bullmq';
import { one, pool, transactionUnless, without } from '../lib/service.js';
import { connection, enqueue } from './queue.js';

// Two relays may queue the same order. The job recognises the copy.
async function relay() {
  const { rows } = await pool.query('SELECT id, order_id FROM outbox ORDER BY id LIMIT 100');
  if (rows.length === 0) {
    return;
  }
  const orderIds = rows.map((row) => row.order_id);
  const remove = () => pool.query('DELETE FROM outbox WHERE id = ANY($1)', [rows.map((row) => row.id)]);
  if (without('enqueue-before-delete')) {
    await remove();
    await enqueue(orderIds);
  } else {
    await enqueue(orderIds);
    await remove();
  }
}

async function poll() {
  await relay().catch((error) => console.error('relay:', error.message));
  setTimeout(poll, 250);
}

function ship(job) {
  return transactionUnless('job-transaction', async (db) => {
    const lock = without('job-row-lock') ? '' : 'FOR UPDATE';
    const order = await one(db, `SELECT * FROM orders WHERE id = $1 ${lock}`, [job.data.orderId]);
    if (order.status !== 'placed' && !without('job-check')) {
      return;
    }
    await db.query('INSERT INTO shipments (order_id, quantity) VALUES ($1, $2)', [order.id, order.quantity]);
    await db.query('UPDATE stock SET available = available - $2 WHERE sku = $1', [order.sku, order.quantity]);
    await db.query("UPDATE orders SET status = 'allocated' WHERE id = $1", [order.id]);
  });
}

const stalledInterval = Number(process.env.STALLED_INTERVAL_MS ?? 30000);
const worker = new Worker('shipping', ship, { connection, stalledInterval, maxStalledCount: 20 });
worker.on('error', (error) => console.error('worker:', error.message));
worker.on('failed', (job, error) => console.error(`job ${job?.id}:`, error.message));
await worker.waitUntilReady();
console.log('ready');
await poll();
