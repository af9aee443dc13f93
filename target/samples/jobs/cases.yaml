# One service with each job library, from a curl line. Its job charges a card and credits an account.
# With MISTAKE=call, the charge has no key. With MISTAKE=apart, the credit and the mark that the order is paid commit
# apart. With MISTAKE=slow, a job for Node is silent for a while, and then credits without looking again.
linux: true
copy: schema.sql
run: idemstorm test --verbose --curl "<curl>" --schema schema.sql --downloads=false --time 10m --out <tmp>/<out> <flags> -- <web>
with:
  curl: >-
    curl http://localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed' --json '{"amount": 900}'
  out: first
  flags: ""
  procfile: |
    web: <web>
    <workers>

cases:
  - name: one stage
    copy: node
    npm: .
    write: {Procfile: <procfile>}
    with: {web: node bullmq.js web, workers: "worker: node bullmq.js worker", flags: --only explore}
    cases:
      # Without the crash points, only a second worker shows the mistake, and that one is a guess.
      - name: a job of BullMQ overlaps with itself
        env: {MISTAKE: call}
        exit: 5
        says: [with two processes of worker, POST /v1/payment_intents, "write replicas: 2"]
        then:
          - &correct {env: {MISTAKE: ""}, with: {out: correct}, exit: 0, says: No violation found}
      - name: the lock of a job expires while it runs
        with: {workers: "worker: node bullmq.js worker lock"}
        cases:
          - {name: broken, env: {MISTAKE: call}, exit: 5, says: [with two processes of worker, POST /v1/payment_intents]}
          - {name: correct, env: {MISTAKE: ""}, exit: 0, says: No violation found}
      # The set-up must find the worker among the scripts.
      - name: a job of BullMQ that charges without a key fails
        write: {package.json: '{"scripts": {"worker": "node absent.js", "charge:jobs": "node bullmq.js worker"}}'}
        with: {workers: "", flags: --only crash-points}
        env: {MISTAKE: call}
        exit: 1
        says: ["Workers npm run charge:jobs (found in the project)", POST /v1/payment_intents, the same idempotency key]
      - name: work that the requests double needs no trial with one worker
        sets: rules
        write:
          twice.js: |
            const queue = new (require('bullmq').Queue)('payments', { connection: { host: 'localhost' } })
            const { pool, serve } = require('./orders')
            serve(async (key, amount) => {
              if ((await pool.query('SELECT FROM orders WHERE key = $1', [key])).rowCount) return
              await pool.query('INSERT INTO holds (key, amount) VALUES ($1, $2)', [key, amount])
              await pool.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
              await queue.add('pay', { key }, { jobId: 'order-' + key })
            })
        append: {schema.sql: "CREATE TABLE holds (id serial PRIMARY KEY, key text, amount int);"}
        with: {web: node twice.js}
        env: {MISTAKE: ""}
        exit: 1
        says: holds
        lacks: two processes of worker
      - name: an order that a plain retry doubles has its line
        write:
          again.js: |
            const queue = new (require('bullmq').Queue)('payments', { connection: { host: 'localhost' } })
            const { pool } = require('./orders')
            require('node:http').createServer(async (req, res) => {
              if (req.method !== 'POST' || req.url !== '/orders') return res.writeHead(404).end()
              const key = require('node:crypto').randomUUID()
              await pool.query('INSERT INTO orders (key, amount) VALUES ($1, 900)', [key])
              await queue.add('pay', { key })
              res.writeHead(202, { 'Content-Type': 'application/json' }).end(JSON.stringify({ key }))
            }).listen(process.env.PORT)
        with: {web: node again.js, flags: ""}
        env: {MISTAKE: ""}
        exit: 1
        says: [was repeated after its answer, "again.js:6"]
        lacks: two processes of worker
      - name: a job that is queued late proves no worker of another queue
        write:
          package.json: '{"scripts": {"worker": "node other.js", "charge:jobs": "node bullmq.js worker"}}'
          other.js: |
            new (require('bullmq').Worker)('mails', async () => {}, { connection: { host: 'localhost' } })
          late.js: |
            const queue = new (require('bullmq').Queue)('payments', { connection: { host: 'localhost' } })
            const { pool, serve } = require('./orders')
            serve(async (key, amount) => {
              await pool.query('INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING', [key, amount])
              setTimeout(() => queue.add('pay', { key }, { jobId: 'order-' + key }), 1200)
            })
        with: {web: node late.js, workers: "", flags: --only answers}
        env: {MISTAKE: ""}
        exit: 0
        says: ["Workers npm run charge:jobs (found in the project)"]
        lacks: npm run worker
      - name: a job is ordered that servers and workers take beside their metrics
        sets: rules
        with: {web: node bullmq.js web worker metrics, workers: "worker: node bullmq.js worker metrics"}
        env: {MISTAKE: ""}
        exit: 0
        says: No violation found
      # The server takes its first job only after the test has looked for the processes that take jobs.
      - name: a job is ordered that the server of its duplicate may take
        sets: rules
        with: {web: node bullmq.js web helps}
        env: {MISTAKE: ""}
        exit: 0
        says: No violation found

  # The library shows that the job still runs, so its silence does not cut it in two.
  - name: a slow job overlaps with itself
    sets: rules
    copy: node
    npm: .
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [node, bullmq.js, web], downloads: false}
        companions: [{name: worker, command: [node, bullmq.js, worker], replicas: 2}]
        schema: {file: schema.sql}
        request: {path: /orders, body: '{"amount": {{number:100-900}}}'}
    env: {MISTAKE: slow}
    run: idemstorm test --out <tmp>
    exit: 1
    says: accounts.balance

  # The whole test, with the two mistakes and without.
  - sets: jobs
    write: {Procfile: <procfile>}
    env: {MISTAKE: call}
    exit: 1
    says: [POST /v1/payment_intents, the same idempotency key]
    then:
      - env: {MISTAKE: apart}
        with: {out: apart}
        exit: 1
        says: &two-commits [accounts.balance changed by, in the transaction of its work]
      - *correct
    cases:
      - {name: BullMQ, copy: node, npm: ., with: {web: node bullmq.js web, workers: "worker: node bullmq.js worker"}}
      - {name: Bull, copy: node, npm: ., with: {web: node bull.js web, workers: "worker: node bull.js worker"}}
      - {name: PgBoss, copy: node, npm: ., with: {web: node pg-boss.js web, workers: "worker: node pg-boss.js worker"}}
      - {name: Asynq, copy: go, build: {orders: go}, with: {web: ./orders asynq web, workers: "worker: ./orders asynq worker"}}
      - {name: River, copy: go, build: {orders: go}, with: {web: ./orders river web, workers: "worker: ./orders river worker"}}
      # Each duplicate queues a job, and the worker has two threads. So a race shows the two commits, as a crash does.
      # Those stages run side by side, and either may end first.
      - name: Sidekiq
        copy: sidekiq
        with:
          web: ruby orders.rb
          workers: |-
            worker: sidekiq -c 2 -r ./orders.rb
            clock: ruby orders.rb clock
        then:
          - {env: {MISTAKE: apart}, with: {out: apart}, exit: 1, says: [accounts.balance, "at-most-once in "]}
          - *correct
          - env: {MISTAKE: apart}
            with: {out: race, flags: --only race}
            exit: 1
            says: [changed accounts.balance by, at-most-once in race]
          - {env: {MISTAKE: apart}, with: {out: crash, flags: --only crash-points}, exit: 1, says: *two-commits}
      # The distribution's packages are for its own Python.
      - copy: celery
        with: {web: /usr/bin/python3 orders.py, worker: "worker: /usr/bin/python3 -m celery -A orders worker -c 1"}
        cases:
          - {name: Celery, with: {workers: "<worker>\nclock: <web> clock"}}
          # A task of Celery is then a message, which needs no description.
          - {name: CeleryWithRabbitMQ, env: {BROKER: "amqp://guest:guest@localhost:5672//"}, with: {workers: <worker>}}
