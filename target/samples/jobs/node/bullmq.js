// node bullmq.js [web] [worker] [metrics] [lock] [helps]
const { Queue, Worker } = require('bullmq')
const { pool, serve, pay } = require('./orders')

const connection = { host: 'localhost', port: 6379 }

// withLock keeps a second worker out for half a minute.
function withLock(work) {
  const Redis = require('ioredis')
  const redis = new Redis(connection).on('error', console.error)
  return async (key) => {
    if (!await redis.set('paying:' + key, 1, 'EX', 30, 'NX')) throw new Error('locked')
    await work(key).finally(() => redis.del('paying:' + key))
  }
}

if (process.argv.includes('web')) {
  const queue = new Queue('payments', { connection }).on('error', console.error)
  let requests = 0
  serve(async (key, amount) => {
    if (process.argv.includes('helps') && ++requests === 26) { // a busy server takes jobs too
      new Worker('payments', (job) => pay(job.data.key), { connection }).on('error', console.error)
    }
    await pool.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
    await queue.add('pay', { key }, { jobId: 'order-' + key, attempts: 5, backoff: { type: 'exponential', delay: 30000 } })
  })
}
if (process.argv.includes('worker')) {
  let ofWorker = connection
  if (process.argv.includes('metrics')) { // a timer counts the jobs, on the connection of the worker
    const Redis = require('ioredis')
    ofWorker = new Redis({ ...connection, maxRetriesPerRequest: null })
    const queue = new Queue('payments', { connection: ofWorker }).on('error', console.error)
    setInterval(() => Promise.all([queue.getWaitingCount(), queue.getActiveCount()]).catch(console.error), 3000)
  }
  const work = process.argv.includes('lock') ? withLock(pay) : pay
  new Worker('payments', (job) => work(job.data.key), { connection: ofWorker }).on('error', console.error)
}
