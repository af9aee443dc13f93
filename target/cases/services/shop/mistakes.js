// Mistakes that people make. Each function replaces one part of the shop; BUG=name chooses one.
const { createHash, randomUUID } = require('node:crypto')

const FIND = 'SELECT * FROM idempotency_keys WHERE id = $1'
const CLAIM = 'INSERT INTO idempotency_keys (id, fingerprint) VALUES ($1, $2)'
const KEEP = 'INSERT INTO idempotency_keys (id, fingerprint, status, headers, body) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING'

module.exports = (shop, bug) => {
  const right = { ...shop }
  const keep = (db, q, { status, headers, body }) => db.query(KEEP, [q.id, q.fingerprint, status, headers, body])
  const find = async (db, q) => {
    const { rows: [known] } = await db.query(FIND, [q.id])
    if (known && known.fingerprint !== q.fingerprint) return shop.problem(422, 'this key was used for another request')
    return known && shop.replay(known)
  }
  const orderAndKeep = (q) => shop.transaction(async (tx) => {
    const answer = await shop.order(tx, q)
    await keep(tx, q, answer)
    return answer
  })

  const mistakes = {
    // Who gets the key

    'check-then-insert'() { // two requests may both find nothing
      shop.once = async (q) => await find(shop.db, q) || orderAndKeep(q)
    },
    'lock-in-memory'() { // another process has its own
      const queues = new Map()
      shop.once = (q) => {
                const turn = (queues.get(q.id) ?? Promise.resolve()).catch(() => {}).then(async () => await find(shop.db, q) || orderAndKeep(q))
        queues.set(q.id, turn)
        return turn
      }
    },
    'upsert-always-wins'() { // DO UPDATE returns a row to every request
      shop.claim = async (q) => {
        const known = await find(shop.db, q)
        if (known?.status) return { answer: known }
        const { rows: [{ attempt }] } = await shop.db.query(`${CLAIM} ON CONFLICT (id) DO UPDATE SET locked_at = now() RETURNING attempt`, [q.id, q.fingerprint])
        return { attempt }
      }
      shop.save = async (tx, q, attempt, answer) => {
        await tx.query('UPDATE idempotency_keys SET status = $2, headers = $3, body = $4 WHERE id = $1', [q.id, answer.status, answer.headers, answer.body])
        return true
      }
    },
    'in-progress-for-ever'() { // nobody takes over from a process that has died
      shop.claim = async (q) => {
        const claimed = await shop.db.query(`${CLAIM} ON CONFLICT DO NOTHING`, [q.id, q.fingerprint])
        if (claimed.rowCount) return { attempt: 1 }
        const answer = await find(shop.db, q)
        return { answer: answer.status ? answer : shop.inProgress }
      }
      shop.release = (q) => shop.db.query('DELETE FROM idempotency_keys WHERE id = $1 AND status IS NULL', [q.id])
    },
    'late-worker-commits'() { // save does not look whether another attempt has taken over
      shop.save = async (tx, q, attempt, answer) => {
        await tx.query('UPDATE idempotency_keys SET status = $2, headers = $3, body = $4 WHERE id = $1', [q.id, answer.status, answer.headers, answer.body])
        return true
      }
    },
    'key-ignored-for-gifts'() { // the second endpoint came later
      shop.once = (q) => q.path === '/gifts' ? shop.transaction((tx) => shop.order(tx, q)) : right.once(q)
    },
    'key-expires-too-soon'() { // a client that retries a second later orders again
      shop.claim = async (q) => {
        await shop.db.query("DELETE FROM idempotency_keys WHERE status IS NOT NULL AND locked_at < now() - interval '1 second'")
        return right.claim(q)
      }
    },

    // What belongs together

    'answer-saved-after-commit'() { // the process may die in between
      shop.place = async (q, attempt) => {
        const answer = await shop.transaction((tx) => shop.order(tx, q))
        await shop.save(shop.db, q, attempt, answer)
        return answer
      }
    },
    'answer-saved-before-work'() { // a duplicate is told of an order that may still fail
      shop.place = async (q, attempt) => {
        const { rows: [{ id }] } = await shop.db.query("SELECT nextval('orders_id_seq')::int AS id")
        const answer = { status: 201, headers: { 'Content-Type': 'application/json', Location: `/orders/${id}` }, body: JSON.stringify({ id, item: q.item, quantity: q.quantity }) }
        await shop.save(shop.db, q, attempt, answer)
        await shop.transaction(async (tx) => {
          await tx.query('UPDATE stock SET pieces = pieces - $2 WHERE item = $1', [q.item, q.quantity])
          await shop.charge(`${q.customer}:${q.key}`, q.quantity)
          await tx.query('INSERT INTO orders (id, customer, key, item, quantity) VALUES ($1, $2, $3, $4, $5)', [id, q.customer, q.key, q.item, q.quantity])
        })
        return answer
      }
    },
    'commit-not-awaited'() { // one await is missing
      shop.transaction = async (work) => {
        const tx = await shop.db.connect()
        try {
          await tx.query('BEGIN')
          const answer = await work(tx)
          tx.query(answer === shop.inProgress ? 'ROLLBACK' : 'COMMIT').catch((err) => console.error(err.message)).finally(() => tx.release())
          return answer
        } catch (err) {
          tx.release(err)
          throw err
        }
      }
    },
    'key-deleted-on-error'() { // an error does not mean that nothing was committed
      shop.release = (q) => shop.db.query('DELETE FROM idempotency_keys WHERE id = $1', [q.id])
    },
    'stock-read-then-written'() { // two orders may read the same number
      shop.order = async (tx, q) => {
        const { rows: [{ pieces }] } = await tx.query('SELECT pieces FROM stock WHERE item = $1', [q.item])
        if (pieces < q.quantity) return shop.problem(400, 'sold out')
        const answer = await right.order({ query: (sql, values) => sql.startsWith('UPDATE') ? { rowCount: 1 } : tx.query(sql, values) }, q)
        await tx.query('UPDATE stock SET pieces = $2 WHERE item = $1', [q.item, pieces - q.quantity])
        return answer
      }
    },

    // Charges

    'new-charge-for-each-attempt'() { // the provider cannot know that it is the same payment
      shop.charge = (key, quantity) => right.charge(`${key}:${randomUUID()}`, quantity)
    },
    'charged-before-claim'() {
      shop.once = async (q) => {
        await right.charge(`${q.customer}:${q.key}:${randomUUID()}`, q.quantity)
        return right.once(q)
      }
      shop.charge = () => {}
    },
    'retry-charges-again'() { // the charge is part of a transaction that is repeated after a serialization failure
      shop.charge = () => {}
      shop.order = async (tx, q) => {
        await right.charge(`${q.customer}:${q.key}:${randomUUID()}`, q.quantity)
        return right.order(tx, q)
      }
      shop.transaction = async (work) => {
        for (;;) {
          try {
            return await right.transaction(work, 'BEGIN ISOLATION LEVEL SERIALIZABLE')
          } catch (err) {
            if (err.code !== '40001') throw err
          }
        }
      }
    },

    // What a duplicate is told

    'duplicate-told-sold-out'() { // every failure is taken for the usual one
      shop.once = async (q) => {
        const known = await find(shop.db, q)
        if (known) return known
        return shop.transaction(async (tx) => {
          await tx.query(CLAIM, [q.id, q.fingerprint])
          const answer = await shop.order(tx, q)
          await shop.save(tx, q, 1, answer)
          return answer
        }).catch(() => shop.problem(400, 'sold out'))
      }
    },
    'duplicate-gets-500'() { // the unique key does its work, and nobody catches the error
      shop.once = async (q) => {
        const known = await find(shop.db, q)
        if (known) return known
        return shop.transaction(async (tx) => {
          await tx.query(CLAIM, [q.id, q.fingerprint])
          const answer = await shop.order(tx, q)
          await shop.save(tx, q, 1, answer)
          return answer
        }).catch((err) => shop.problem(500, err.message))
      }
    },
    'error-kept'() { // one bad moment decides for ever
      shop.place = (q, attempt) => right.place(q, attempt).catch(async () => {
        const answer = shop.problem(500, 'please try again')
        await shop.save(shop.db, q, attempt, answer)
        return answer
      })
    },
    'refusal-kept-although-corrected'() { // the stored answer is looked at before the request
      shop.claim = async (q) => {
        const { rows: [known] } = await shop.db.query(FIND, [q.id])
        return known?.status >= 400 ? { answer: shop.replay(known) } : right.claim(q)
      }
    },

    // Which requests are the same

    'key-cut'() { shop.id = (customer, key) => right.id(customer, key).slice(0, 20) }, // to fit into a column
    'key-in-lower-case'() { shop.id = (customer, key) => right.id(customer, key).toLowerCase() },
    'missing-key-is-a-key'() { shop.key = (request) => String(request.headers['idempotency-key']) }, // 'undefined'
    'owner-forgotten'() { shop.id = (customer, key) => key },
    'body-ignored'() { shop.fingerprint = (request) => request.url },
    'quantity-ignored'() { shop.fingerprint = (request, order) => JSON.stringify([request.url, order.item]) },
    'path-ignored'() { shop.fingerprint = (request, order) => JSON.stringify([request.url.split('?')[1], order]) },
    'query-ignored'() { shop.fingerprint = (request, order) => JSON.stringify([request.url.split('?')[0], order]) },
    'spelling-matters'() { shop.fingerprint = (request, order, text) => createHash('sha256').update(request.method + request.url + text).digest('hex') },

    // How an answer is kept

    'replay-without-location'() { shop.replay = ({ status, headers, body }) => ({ status, headers: { 'Content-Type': headers['Content-Type'] }, body }) },
    'replay-without-content-type'() { shop.replay = ({ status, headers: { Location }, body }) => ({ status, headers: Location ? { Location } : {}, body }) },
    'replay-is-200'() { shop.replay = (known) => ({ ...right.replay(known), status: known.status === 201 ? 200 : known.status }) },
    'replay-is-a-string'() { shop.replay = (known) => ({ ...right.replay(known), body: JSON.stringify(known.body) }) },
  }
  if (!mistakes[bug]) throw new Error(`BUG: ${bug} is not in mistakes.js`)
  mistakes[bug]()
}
