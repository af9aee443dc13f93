const express = require('express')
const { Pool } = require('pg')

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', (err) => console.error('idle connection:', err.message)) // the pool opens another one

const app = express()
app.use(express.json())
if (process.env.BUG === 'answers-in-memory') require('./mistake')(app, pool)

app.post('/payments', async (req, res) => {
  const key = req.get('Idempotency-Key')
  if (!key) return res.status(400).json({ error: 'Idempotency-Key is missing' })
  const { cents } = req.body

  // The unique key lets one request insert the row. A duplicate waits until that request has committed, and then inserts nothing.
  await pool.query('INSERT INTO payments (idempotency_key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, cents])
  const { rows: [payment] } = await pool.query('SELECT id, cents FROM payments WHERE idempotency_key = $1', [key])
  if (payment.cents !== cents) return res.status(422).json({ error: 'this key belongs to another payment' })
  res.status(201).json(payment)
})

app.listen(process.env.PORT, '127.0.0.1')
