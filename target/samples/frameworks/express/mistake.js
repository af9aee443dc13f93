// BUG=answers-in-memory: a middleware keeps the answers in the memory of the process, and no unique key protects the table.
module.exports = (app, pool) => {
  const answers = new Map()
  const ready = pool.query('ALTER TABLE payments DROP CONSTRAINT IF EXISTS payments_idempotency_key_key')

  app.post('/payments', async (req, res) => {
    await ready
    const key = req.get('Idempotency-Key')
    if (!answers.has(key)) {
      const { rows } = await pool.query('INSERT INTO payments (idempotency_key, cents) VALUES ($1, $2) RETURNING id, cents', [key, req.body.cents])
      answers.set(key, rows[0])
    }
    res.status(201).json(answers.get(key))
  })
}
