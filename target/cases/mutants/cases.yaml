# What a pass is worth: no service may pass without one of its protections. See README.md.
# Two mutants only get a question, with exit code 5. Change that to 1 when they fail; never add a third.
sets: mutants
linux: true
copy: .
npm: .
run: idemstorm test --downloads=false --schema schema.sql --curl "<curl>" -- node server.js

cases:
  - name: wallet
    dir: wallet
    with:
      curl: curl localhost:3000/transfers -H Idempotency-Key:1 --json '{"from":1,"to":2,"amount":500}'
    cases:
      - {name: correct, env: {WITHOUT: ""}, exit: 0}
      # The key has no unique index, so two duplicates at once move the money twice.
      - {name: unique-index, env: {WITHOUT: unique-index}, exit: 1, says: saved 2 times in transfers}
      # The balance is read without a lock, so two different transfers overdraw the account.
      - {name: row-lock, env: {WITHOUT: row-lock}, exit: 1, says: accounts.balance is -500 instead of 0}
      # The writes share no transaction, so a fault leaves a transfer whose money never arrives.
      - {name: transaction, env: {WITHOUT: transaction}, exit: 1, says: "lost work: 0 moved between rows of accounts.balance"}
      # The answer does not wait for the commit, so a failed commit loses a confirmed transfer.
      # The answer and the commit leave at the same moment. If the commit arrives first, only a fault shows the harm.
      - {name: answer-after-commit, env: {WITHOUT: answer-after-commit}, exit: 1, matches: &early 'before\s+its\s+work\s+was\s+saved|its\s+work\s+was\s+lost'}
      # Many correct services replay a used key for any body, so only a stated contract makes that a fault.
      - name: request-comparison
        env: {WITHOUT: request-comparison}
        exit: 0
        says: "answers: {mismatch: [422]}"
        then:
          - {append: {idemstorm.yaml: "\nanswers: {mismatch: [422]}\n"}, run: idemstorm test --downloads=false, exit: 1, says: was not refused}
          - {env: {WITHOUT: ""}, run: idemstorm test --downloads=false, exit: 0}

  - name: topups
    dir: topups
    env: {STRIPE_SECRET_KEY: sk_test_madeup}
    with:
      curl: curl localhost:3000/topups -H Idempotency-Key:1 --json '{"sim":1,"amount":900,"payment_method":"pm_card_visa"}'
    cases:
      - {name: correct, env: {WITHOUT: ""}, exit: 0}
      # The key has no unique index, so two duplicates at once charge and credit twice.
      - {name: unique-index, env: {WITHOUT: unique-index}, exit: 1, says: saved 2 times in topups}
      # No key is passed on to Stripe, so a retry after a crash charges again.
      - {name: provider-key, env: {WITHOUT: provider-key}, exit: 1, says: 2 calls of POST /v1/payment_intents}
      # The id in Stripe's key is not committed first, so a retry after a crash charges again.
      - {name: commit-before-call, env: {WITHOUT: commit-before-call}, exit: 1, says: 2 calls of POST /v1/payment_intents}
      # The update does not require a pending top-up, so duplicates credit one charge twice.
      - {name: conditional-update, env: {WITHOUT: conditional-update}, exit: 1, says: sims.credit changed by 1800}
      # Status and credit share no transaction, so a crash leaves a charge without its credit.
      - {name: transaction, env: {WITHOUT: transaction}, exit: 1, says: sims.credit changed by 0}
      # Each error of Stripe counts as a decline, so lost answers leave a charge without its credit.
      - {name: decline-check, env: {WITHOUT: decline-check}, exit: 1, says: "was refused, but POST /v1/payment_intents"}

  - name: warehouse
    dir: warehouse
    with:
      curl: curl localhost:3000/orders -H Idempotency-Key:1 --json '{"sku":"lamp","quantity":2}'
    cases:
      - {name: correct, env: {WITHOUT: ""}, exit: 0}
      # The route queues the job after its commit without an outbox, so a crash loses the shipment.
      - {name: outbox, env: {WITHOUT: outbox}, exit: 1, says: stock.available changed by 0}
      # The order and its outbox row share no transaction, so a fault loses the shipment.
      - {name: order-transaction, env: {WITHOUT: order-transaction}, exit: 1, says: stock.available changed by 0}
      # The relay deletes a row before it queues the job, so a crash loses the shipment.
      - {name: enqueue-before-delete, env: {WITHOUT: enqueue-before-delete}, exit: 5, says: a job left its work unfinished}
      # The job does not check the status of the order, so a second run ships it again.
      - {name: job-check, env: {WITHOUT: job-check}, exit: 1, says: stock.available changed by -4}
      # The job reads the order without a lock, so two workers with the same job both ship it.
      - {name: job-row-lock, env: {WITHOUT: job-row-lock}, exit: 5, says: stock.available changed by -4}
      # The writes of the job share no transaction, so a retry after a fault ships again.
      - {name: job-transaction, env: {WITHOUT: job-transaction}, exit: 1, says: 2 new rows in shipments}

  - name: metering
    dir: metering
    with: {message: '{"id":"1","meter":1,"units":10}'}
    run: idemstorm test --downloads=false --schema schema.sql --message "<message>" --queue readings -- node consumer.js
    cases:
      - {name: correct, env: {WITHOUT: ""}, exit: 0}
      # The event id has no unique index, so two copies at once are both billed.
      - {name: unique-index, env: {WITHOUT: unique-index}, exit: 1, says: [meters.owed_cents, 2 new rows in readings]}
      # The meter is read without a lock, so one of two different readings is not billed.
      - {name: row-lock, env: {WITHOUT: row-lock}, exit: 1, says: [lost work, meters.owed_cents]}
      # The reading and the bill share no transaction, so a fault leaves a reading unbilled.
      - {name: transaction, env: {WITHOUT: transaction}, exit: 1, says: meters.owed_cents changed by 0}
      # The message is acknowledged before the commit, so a failed commit loses it.
      - {name: ack-after-commit, env: {WITHOUT: ack-after-commit}, exit: 1, matches: *early}
      # A failed message is not requeued, so one database error loses it.
      - {name: requeue, env: {WITHOUT: requeue}, exit: 1, says: a message was discarded}
      # An acknowledgement covers all earlier messages, so a crash loses one that was overtaken.
      - {name: single-ack, env: {WITHOUT: single-ack}, exit: 1, says: its work was lost, sets: [suite, mutants], slow: true}

  - name: workshops
    dir: workshops
    run: idemstorm test --downloads=false --schema schema.sql --record "node test.js" -- node server.js
    cases:
      - {name: correct, env: {WITHOUT: ""}, exit: 0}
      # The key of a booking has no unique index, so two duplicates at once book and bill twice.
      - {name: unique-index, env: {WITHOUT: unique-index}, exit: 1, says: saved 2 times in bookings}
      # The update does not require a free seat, so two different bookings both buy the last one.
      - {name: seat-condition, env: {WITHOUT: seat-condition}, exit: 1, says: workshops.seats_left is -1 instead of 0}
      # A booking has no transaction, so a fault leaves a seat that is never billed.
      - {name: booking-transaction, env: {WITHOUT: booking-transaction}, exit: 1, says: members.owed changed by 0}
      # A cancellation reads the booking without a lock, so two at once refund it twice.
      - {name: cancel-row-lock, env: {WITHOUT: cancel-row-lock}, exit: 1, says: members.owed changed by -8000}
      # A cancellation has no transaction, so two at once refund it twice, and a fault loses the refund.
      - {name: cancel-transaction, env: {WITHOUT: cancel-transaction}, exit: 1, says: members.owed changed by -8000}
      # The update does not exclude a cancelled booking, so a race both refunds it and pays it out.
      - {name: attend-condition, env: {WITHOUT: attend-condition}, exit: 1, says: became both attended and cancelled}
