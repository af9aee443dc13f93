// node bull.js [web] [worker]
const Queue = require('bull')
const { pool, serve, pay } = require('./orders')

const queue = new Queue('payments', 'redis://localhost:6379').on('error', console.error)

if (process.argv.includes('web')) {
  serve(async (key, amount) => {
    await pool.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
    await queue.add({ key }, { jobId: 'order-' + key, attempts: 5, backoff: { type: 'exponential', delay: 30000 } })
  })
}
if (process.argv.includes('worker')) {
  queue.process((job) => pay(job.data.key))
}
