# Services whose mistakes look like harmless habits. No mistake may pass, and no habit may accuse a service.
# make corpus records all of them under these names, and takes those that end in -broken for broken.
linux: true
copy: [server.js, schema.sql, ../../samples/jobs/node/package.json, ../../samples/jobs/node/package-lock.json]
npm: .
env: {BROKEN: ""}
run: idemstorm test <lines> --schema schema.sql --downloads=false --only <stage> --out <tmp> -- node server.js
lacks: Recommended
with:
  stage: explore
  lines: --curl "<order>"
  from-wallet: --curl "<wallet>" --curl "<spend>"
  order: >-
    curl localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d' --json '{"amount": 900}'
  wallet: WALLET=$(curl localhost:3000/wallets --json '{}' | jq -r .id)
  spend: >-
    curl localhost:3000/orders -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d' --json "{\"amount\": 900, \"wallet\": $WALLET}"

cases:
  # The judge alone decides these, so make check judges their recorded facts.
  - sets: earned
    cases:
      - {name: shipment, env: {CASE: shipment}, exit: 0}
      - {name: shipment-broken, env: {CASE: shipment, BROKEN: 1}, exit: 1, says: shipment_requests}
      - {name: text, env: {CASE: text}, exit: 0}
      - {name: text-broken, env: {CASE: text, BROKEN: 1}, exit: 5, says: 1 extra call of GET /send}
      - {name: counter-broken, env: {CASE: counter, BROKEN: 1}, exit: 1, says: orders}
      - {name: timer, env: {CASE: timer}, with: {lines: <from-wallet>}, exit: 0}
      - {name: job, env: {CASE: job}, with: {stage: crash-points}, exit: 0}

  # An experiment or a fault decides these.
  - sets: [suite, earned]
    cases:
      - name: timer-broken
        env: {CASE: timer, BROKEN: 1}
        with: {lines: <from-wallet>}
        exit: 1
        says: a timer adds the same row to top_ups again and again
      - {name: balance, env: {CASE: balance}, with: {stage: compete}, exit: 0}
      - name: balance-broken
        env: {CASE: balance, BROKEN: 1}
        with: {stage: compete}
        exit: 1
        says: accounts.balance is -900 instead of 0
      - name: sum-broken
        env: {CASE: sum, BROKEN: 1}
        with: {stage: compete}
        exit: 1
        says: Both requests succeeded; sent in turn, one gets 402
      - {name: impatient, env: {CASE: impatient}, exit: 0}
      - {name: job.rivals, env: {CASE: job}, with: {stage: compete}, exit: 0}
      - name: job-broken
        env: {CASE: job, BROKEN: 1}
        with: {stage: crash-points}
        exit: 1
        says: Cause The job ran before the commit of step
      - {name: reminder, env: {CASE: reminder}, exit: 0}
      - {name: reminder-broken, env: {CASE: reminder, BROKEN: 1}, exit: 5, says: a duplicate added another job to the BullMQ queue}

  # An experiment or a fault decides these too, but cheaper tests of CI guard their rules.
  - sets: earned
    cases:
      - {name: counter, env: {CASE: counter}, exit: 0}
      - {name: lines-broken, env: {CASE: lines, BROKEN: 1}, exit: 5, says: a question about lines is open}
      - name: lost-job-broken
        env: {CASE: lost-job, BROKEN: 1}
        with: {stage: crash-points}
        exit: 5
        says: a question about Redis.mail_jobs.items is open
