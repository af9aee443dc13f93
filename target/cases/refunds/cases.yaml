# Requests that work only once, and claims that expire.
linux: true
copy: .
npm: .
write: {line: <line>}
run: idemstorm test --verbose --curl @line --schema schema.sql --downloads=false --time 1h --out out <flags> -- node server.js
with:
  line: <refund>
  flags: ""
  refund: curl -X POST localhost:3000/invoices/in_00007/refund
  log-in: |-
    T=$(curl -X POST localhost:3000/login | jq -r .token)
    <refund> -H "X-Session: $T"
  event: curl localhost:3000/events --json '<body>'
  with-reference: '{"invoice": "in_00007", "reference": "abc"}'
  order: curl -X POST localhost:3000/orders -H Idempotency-Key:1
  doubled: wallets.cents changed by 5000, but one execution changes it by 2500
  service: |-
    version: 6
    start: {command: [node, server.js], downloads: false}
    schema: {file: schema.sql}

cases:
  - name: a refund fails from its curl line and its schedule replays
    env: {BROKEN: 1}
    with: {flags: --only explore}
    exit: 1
    says: <doubled>
    then:
      - {run: idemstorm check out, exit: 1, says: <doubled>}
      - {run: idemstorm explore --replay out/explore/schedule.json, exit: 1, says: wallets.cents}
      - {run: idemstorm run race, exit: 2, says: nothing tells one operation from the next}
  - name: a correct refund passes and says what was not tested
    env: {HABIT: session}
    with: {line: <log-in>}
    exit: 0
    says: [works only once, "Not tested: load", "1 round ", ✓ crash-points, ✓ fail-open]
    then:
      - {run: idemstorm check out, exit: 0, says: [works only once, This was the short test]}
      - {run: idemstorm test --verbose --only outage --time 1h, exit: 0, says: ✓ outage}
  - name: a stale cache does not fail a service
    sets: rules
    env: {HABIT: cache}
    with: {flags: --only race}
    exit: 0
    says: 8 rounds

  - name: events
    env: {BROKEN: 1}
    with: {line: <event>}
    cases:
      - name: a key that names a row is sent as it is
        sets: rules
        with: {body: '{"invoice": "in_00007"}', flags: --key invoice --only explore}
        exit: 1
        says: <doubled>
      - name: a request whose work finds no row does not pass
        with: {body: '{"invoice": "in_00008"}', flags: --key invoice}
        exit: 5
        says: [saves only its key in events, UPDATE wallets]
      - name: the key is the value that makes the work happen again
        with: {body: <with-reference>, flags: --only explore}
        exit: 1
        says: ["Wrote reference: abc{{unique}}", <doubled>]
      - name: a request that has run in the copy
        write: {rows.sql: "INSERT INTO events VALUES ('abc'); UPDATE invoices SET status = 'refunded';"}
        with: {body: <with-reference>, flags: --data rows.sql --only explore}
        cases:
          - {name: gets a new key, with: {flags: --data rows.sql --only explore --key reference}, exit: 1, says: <doubled>}
          - {name: gets one that has no name, exit: 1, says: <doubled>}
          - {name: says so without a key, sets: rules, with: {line: <refund>}, exit: 5, says: may have run already}

  - name: claims
    with: {line: <order>}
    cases:
      - name: a long claim is aged in the store
        env: {CLAIM: 5m}
        write:
          idemstorm.yaml: |
            <service>
            request: {path: /orders}
            lock_lifetime: 5m
        run: idemstorm test --verbose --time 1h --out out
        exit: 0
        says: [✓ crash-points, ✓ stalled-worker, " round", "Assumed: a claim ends by its times"]
        then: [{run: idemstorm check out, exit: 0, says: "Assumed: a claim ends by its times"}]
      # No line of the file says how long a claim lasts, or what 409 means. The time that the ageing takes is no lifetime.
      - name: a claim of unknown length is aged for a stalled request
        sets: rules
        env: {CLAIM: 60s, HABIT: slow-refusal}
        with: {flags: "--skip answers,variations,race,fail-open"}
        exit: 0
        says: ✓ stalled-worker
        then: [{run: cat out/stalled-worker/result.json, exit: 0, says: a claim ends by its times}] # a retry has taken over
      - name: a stalled request without a takeover is no passed stage
        sets: rules
        env: {CLAIM: 1h}
        write:
          idemstorm.yaml: |
            <service>
            request: {path: /payouts}
            lock_lifetime: 1s
            rewind: stores
        run: idemstorm test --only stalled-worker --time 1h
        exit: 5
        says: no retry took over the key of a held request
      - name: a late commit is found with an aged claim and confirmed with a real one
        env: {CLAIM: 3s, BROKEN: 1}
        exit: 1
        says: [✗ stalled-worker, 2 new rows in orders, Check in the transaction that the claim is still its own]
        then: [{run: idemstorm check out, exit: 1, says: 2 new rows in orders}]
      - name: a late commit is found although the balance is small
        sets: rules
        env: {BROKEN: 1}
        write:
          idemstorm.yaml: |
            <service>
            request: {path: /payouts}
            lock_lifetime: 1s
        run: idemstorm test --verbose --only stalled-worker --time 1h
        exit: 1
        says: [changed by -8000, held until its claim had expired]
      - name: a rate limit does not hide a blocked key
        sets: rules
        env: {CLAIM: 1h, HABIT: limit}
        write:
          idemstorm.yaml: |
            <service>
            request: {path: /orders}
            rewind: processes
            lock_lifetime: 1s
            answers: {in_flight: [409]}
        run: idemstorm explore --crash-points --fault kill-server
        exit: 1
        says: recovers
      # No line of the file says what 409 means. The search sees it pass, and the crash points see it stay.
      - name: a key that stays in progress fails the short test
        sets: rules
        env: {CLAIM: 1h}
        write:
          idemstorm.yaml: |
            <service>
            request: {path: /orders}
            lock_lifetime: 1s
        run: idemstorm test --verbose --skip answers,variations,race,fail-open,stalled-worker --time 1h --out out
        exit: 1
        says: [recovers in crash-points, The claim stayed, "--only explore,crash-points"]
        then: [{run: idemstorm check out, exit: 1, says: recovers in crash-points}]

  - name: each habit leaves the verdict true
    sets: rewinds
    cases:
      - name: session
        env: {HABIT: session}
        with: {line: <log-in>}
        cases: &correct-and-broken
          - {name: correct, env: {BROKEN: 0}, exit: 0, says: began with the same data}
          - {name: broken, env: {BROKEN: 1}, exit: 1, says: wallets.cents changed by}
      - name: redis-session
        env: {HABIT: redis-session}
        with: {line: <log-in>, flags: --redis REDIS_URL}
        cases: *correct-and-broken
      - {name: token, env: {HABIT: token}, with: {line: <log-in>}, cases: *correct-and-broken}
      - name: keys
        env: {HABIT: keys}
        with: {line: "<refund> -H Idempotency-Key:1", flags: --key none}
        cases: *correct-and-broken
      - {name: cache, env: {HABIT: cache}, cases: *correct-and-broken}
      - {name: limit, env: {HABIT: limit}, cases: *correct-and-broken}
      - {name: redis-limit, env: {HABIT: redis-limit}, with: {flags: --redis REDIS_URL}, cases: *correct-and-broken}
      - name: job
        env: {HABIT: job}
        with: {flags: --redis REDIS_URL}
        write:
          compose.yaml: |
            services:
              worker: {build: ., command: node server.js worker, deploy: {replicas: 2}}
        cases: *correct-and-broken
      - {name: stripe, env: {HABIT: stripe}, cases: *correct-and-broken}
      - name: claim
        env: {HABIT: claim}
        with: {line: "curl -X POST localhost:3000/payouts -H Idempotency-Key:1"}
        cases: *correct-and-broken
