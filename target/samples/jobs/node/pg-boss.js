// node pg-boss.js [web] [worker]
const { PgBoss } = require('pg-boss')
const { pool, serve, pay } = require('./orders')

async function main() {
  const boss = await new PgBoss(process.env.DATABASE_URL).on('error', console.error).start()
  await boss.createQueue('payments')
  if (process.argv.includes('web')) serve((key, amount) => accept(boss, key, amount))
  if (process.argv.includes('worker')) {
    await boss.work('payments', { batchSize: 1, pollingIntervalSeconds: 0.5 }, ([job]) => pay(job.data.key))
  }
}

async function accept(boss, key, amount) {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    const saved = await client.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
    const db = { executeSql: (sql, values) => client.query(sql, values) }
    if (saved.rowCount === 1) await boss.send('payments', { key }, { db, retryLimit: 5, retryDelay: 30 })
    await client.query('COMMIT')
    client.release()
  } catch (err) {
    client.release(err)
    throw err
  }
}

main()
