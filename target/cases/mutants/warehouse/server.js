import express from 'express';
import { demand, keyOf, one, pool, positive, serve, transactionUnless, without } from '../lib/service.js';

const direct = without('outbox') ? await import('./queue.js') : null;

const app = express();
app.post('/orders', express.json(), async (req, res) => {
  const key = keyOf(req);
  const { sku, quantity } = req.body ?? {};
  demand(typeof sku === 'string' && positive(quantity), 400, 'send a sku and a quantity');
  const created = await transactionUnless('order-transaction', async (db) => {
    const order = await one(db, `INSERT INTO orders (idempotency_key, sku, quantity)
      SELECT $1, sku, $3 FROM stock WHERE sku = $2
      ON CONFLICT (idempotency_key) DO NOTHING RETURNING *`, [key, sku, quantity]);
    if (order && !direct) {
      await db.query('INSERT INTO outbox (order_id) VALUES ($1)', [order.id]);
    }
    return order;
  });
  if (created && direct) {
    await direct.enqueue([created.id]);
  }
  const order = created ?? (await one(pool, 'SELECT * FROM orders WHERE idempotency_key = $1', [key]));
  demand(order, 404, 'no such sku');
  demand(order.sku === sku && order.quantity === quantity, 422, 'the key belongs to another order');
  res.status(202).json({ id: order.id, sku, quantity });
});

serve(app);
