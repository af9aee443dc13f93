// node halfway.js MISTAKE, beside the files of target/samples/jobs/node. No race shows these mistakes.
const { pool, serve } = require('./orders')

const save = (key, amount) => pool.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
const credit = (key, amount) => pool.query(`WITH paid AS (
    INSERT INTO orders (key, amount, paid) VALUES ($1, $2, true)
    ON CONFLICT (key) DO UPDATE SET paid = true WHERE NOT orders.paid RETURNING amount)
  UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1`, [key, amount])

const mistakes = {
  // A retry finds the order, and does not queue its job.
  'lost-job'() {
    const { Queue } = require('bullmq')
    const queue = new Queue('payments', { connection: { host: 'localhost', port: 6379 } }).on('error', console.error)
    serve(async (key, amount) => {
      const { rowCount } = await save(key, amount)
      if (rowCount) await queue.add('pay', { key }, { attempts: 5 })
    })
  },
  // A retry finds the order, and does not pay it. With "alone", it does so only if no shell has started it.
  unpaid() {
    const hasShell = require('fs').readFileSync(`/proc/${process.ppid}/comm`, 'utf8') === 'sh\n'
    serve(async (key, amount) => {
      await save(`draft of ${key}`, amount) // a kill after this does no harm
      const { rowCount } = await save(key, amount)
      if (rowCount || process.argv[3] === 'alone' && hasShell) await credit(key, amount)
    })
  },
  // A start takes an order without a receipt for unpaid. Only a kill between the two commits shows that.
  async reopens() {
    await pool.query(`SELECT pg_advisory_xact_lock(1);
      CREATE TABLE IF NOT EXISTS receipts (key text PRIMARY KEY);
      UPDATE orders SET paid = false WHERE key NOT IN (SELECT key FROM receipts)`)
    serve(async (key, amount) => {
      await credit(key, amount)
      await pool.query('INSERT INTO receipts VALUES ($1) ON CONFLICT DO NOTHING', [key])
    })
  },
  // A start takes the latest order for unpaid. Only a kill after the last commit shows that.
  async forgets() {
    await pool.query('UPDATE orders SET paid = false WHERE key = (SELECT key FROM orders ORDER BY xmin::text::int DESC LIMIT 1)')
    serve((key, amount) => save(key, amount).then(() => credit(key, amount)))
  },
}
mistakes[process.argv[2]]()
