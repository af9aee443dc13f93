# The default test on services whose harm lies between two effects, or between two requests.
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
dotenv: true
run: idemstorm test "<source>" --schema=schema.sql --downloads=false --out=out -- node server.js
with:
  source: --curl=<curl>
  buy-pass: curl localhost:3000/passes -H Idempotency-Key:1 --json {}
  library: |-
    version: 6
    start: {command: [node, server.js], downloads: false}
    schema: {file: schema.sql}

cases:
  - name: a job that follows its commit does not pass
    env: {REDIS_URL: "redis://127.0.0.1:14777"}
    with: {curl: <buy-pass>}
    exit: 5
    says: A failure has lost that change
    then:
      - append: {idemstorm.yaml: "once: [Redis.to_print.items]\n"}
        run: idemstorm check out
        exit: 1
        says: Redis.to_print.items
  - name: a mail may be lost only if the file says so
    sets: rules
    env: {SMTP_URL: "smtp://localhost:1025"}
    with: {curl: <buy-pass>}
    exit: 5
    says: ["mail: {may_be: lost}", 1 mail "Your pass" is missing, "The fault at server.js:"]
    then:
      - {run: idemstorm check --accept out, exit: 0, says: "Tried: a retry; two at once; failures between its 2 effects."}
  - name: a mail that no refused retry can send is asked about
    sets: rules
    env: {SMTP_URL: "smtp://localhost:1025"}
    write:
      idemstorm.yaml: |
        <library>
        stores: {"localhost:1025": mail}
        request: {path: /members, body: {reader: "ann{{unique}}"}}
        key: {in: none}
        answers: {refusal: [{status: 409}]}
        recovers_within: 1s
    run: idemstorm test --only=crash-points --out=out
    exit: 5
    says: [1 mail "Confirm your address" is missing, "The fault at server.js:"]
    lacks: Recommended
    then:
      - {append: {idemstorm.yaml: "mail: {may_be: repeated}\n"}, run: idemstorm check --accept out, exit: 5, says: That needs a new test}
      - {run: idemstorm test --only=crash-points, exit: 1, says: 0 mails "Confirm your address" instead of 1}
  - name: two events that send one mail are asked about
    sets: rules
    env: {BROKEN: 1, SMTP_URL: "smtp://localhost:1025"}
    run: idemstorm test "--record=node flows.js fine" --schema=schema.sql --downloads=false --out=out -- node server.js
    exit: 5
    says: [the same mail "Your fine 300117", the events ANNOUNCED and SETTLED]
  - name: payments
    with: {curl: "curl -X POST localhost:3000/loans/4/pay"}
    cases:
      - {name: a spare draft is no execution, sets: rules, env: {BROKEN: ""}, exit: 0, says: "Tried: a retry"}
      - {name: a second confirmed payment is one, env: {BROKEN: 1}, exit: 1, says: "2 calls of POST /v1/payment_intents/{id1}/confirm"}
  - name: retries of a call do not hide a lost answer
    sets: rules
    env: {BROKEN: ""}
    with: {curl: "curl localhost:3000/fees -H Idempotency-Key:1 --json {}"}
    exit: 1
    says: three retries are lost
  - name: the calls of a load generator are no duplicates
    sets: rules
    env: {BROKEN: ""}
    with: {curl: "curl localhost:3000/fees -H Idempotency-Key:1 --json {}"}
    run: idemstorm test "<source>" --schema=schema.sql --downloads=false -- node -r ./visitor.js server.js
    exit: 5
    says: Take the load generator
  - name: a load generator may begin after the check
    sets: rules
    env: {BROKEN: "", AFTER_FEES: 16}
    with: {curl: "curl localhost:3000/fees -H Idempotency-Key:1 --json {}"}
    run: idemstorm test "<source>" --schema=schema.sql --downloads=false -- sh -c "node visitor.js & exec node server.js"
    exit: 5
    says: Take the load generator
    lacks: Recommended
  - name: two steps that take the same books are asked about
    env: {BROKEN: ""}
    with: {source: --record=node flows.js loan, books: '["shelves.books for one row of loans"]'}
    exit: 5
    says: Two steps each changed shelves.books by -3
    then:
      - {append: {idemstorm.yaml: "may_repeat: <books>\n"}, run: idemstorm check out, exit: 0, says: Passed}
      - append: {idemstorm.yaml: "must_not_repeat: <books>\n"}
        run: idemstorm test
        exit: 1
        says: two steps each changed shelves.books
  - name: two recorded requests of one route meet
    env: {WEBHOOK_SECRET: made-up-secret}
    with: {source: --record=node flows.js notes}
    exit: 1
    says: threads
  - name: webhooks whose order matters are asked about
    sets: rules
    env: {WEBHOOK_SECRET: made-up-secret}
    with: {source: --record=node flows.js states}
    exit: 5
    says: A provider delivers its events in any order
    then:
      - {append: {idemstorm.yaml: "untested: [event-order]\n"}, run: idemstorm check out, exit: 0, says: Passed}
  - name: two requests meet in a store without a proxy
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [python3, lockers.py], downloads: false}
        stores: {DATABASE: sqlite}
        request: {path: /rentals, body: {lockers: 3}}
    run: idemstorm test --only=compete --out=out
    says: halls
    cases:
      - {name: correct, env: {BROKEN: ""}, exit: 0, then: [{run: idemstorm check out, exit: 0, says: halls}]}
      - {name: broken, env: {BROKEN: 1}, exit: 1, then: [{run: idemstorm check out, exit: 1, says: halls}]}
  - name: a write that waits in a timer is asked about
    env: {BROKEN: ""}
    with: {source: --record=node flows.js thread && node flows.js reminder && node flows.js search}
    exit: 5
    says: shortened its timer of 10m0s at server.js
    lacks: "? POST /searches" # its timer writes nothing
  - name: a key that the next request replaces is found without luck
    sets: rules
    env: {BROKEN: ""}
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /renewals, body: {reader: "{{unique}}"}}
    run: idemstorm test
    exit: 1
    says: a later request replaces their row

  - name: what the test has seen
    with: {curl: "curl localhost:3000<route> -H Idempotency-Key:1 --json {}"}
    cases:
      - name: an hourly timer is fired in both processes, with old rows
        env: {BROKEN: "1", SWEEPS: "1"}
        with: {route: /open-fees}
        write:
          idemstorm.yaml: |
            <library>
            request: {path: <route>, body: {}}
            once: [parcels]
        run: idemstorm test
        exit: 1
        says: A timer runs in server 1 and server 2
      - name: such a timer that claims its rows passes
        sets: rules
        env: {BROKEN: "", SWEEPS: "1"}
        with: {route: /open-fees}
        write:
          idemstorm.yaml: |
            <library>
            request: {path: <route>, body: {}}
            once: [parcels]
        run: idemstorm test
        exit: 0
        says: the work of its timers
      - name: a timer that waits for a time in its memory gets that time
        sets: rules
        env: {BROKEN: "1", SWEEPS: by the clock}
        with: {route: /open-fees}
        write:
          idemstorm.yaml: |
            <library>
            request: {path: <route>, body: {}}
            once: [parcels]
        run: idemstorm test
        exit: 1
        says: A timer runs in server 1 and server 2
      - name: a row that two timers finish needs no declaration
        sets: rules
        with: {route: /open-fees}
        cases:
          - {name: broken, env: {BROKEN: "1", REMINDS: "1"}, exit: 1, says: 2 new rows in threads}
          - {name: correct, env: {BROKEN: "", REMINDS: "1"}, exit: 0, says: the work of its timers}
      - name: the timer of a duplicate is fired in its window
        sets: rules
        env: {BROKEN: "1"}
        with: {route: /put-aside}
        write:
          idemstorm.yaml: |
            <library>
            request: {path: <route>, body: {}}
            once: [parcels]
        run: idemstorm test
        exit: 1
        says: parcels
      - name: one that does nothing passes
        sets: rules
        env: {BROKEN: ""}
        with: {route: /put-aside}
        exit: 0
        says: Passed
      - name: a retry comes after another request
        sets: rules
        env: {BROKEN: "1"}
        with: {route: /returns}
        exit: 1
        says: shelves.books
      - name: a guard that knows each key passes
        sets: rules
        env: {BROKEN: ""}
        with: {route: /returns}
        exit: 0
        says: Passed
      - name: an added time to live is a change
        sets: rules
        env: {BROKEN: "1", REDIS_URL: "redis://127.0.0.1:14777"}
        with: {route: /cards}
        exit: 1
        says: key_expires_at
      - name: a member of an invented answer is asked for
        env: {BROKEN: "1"}
        with: {route: /checked-passes}
        exit: 5
        says: "{trusted: VALUE}"
      - name: an answer that is only parsed is not
        sets: rules
        env: {BROKEN: ""}
        with: {route: /checked-passes}
        exit: 0
        says: Passed
      - name: Stripe is known by its requests
        sets: rules
        env: {BROKEN: "1"}
        with: {route: /local-fees}
        exit: 1
        says: POST /v1/charges at api.stripe.com
      - name: a code in a header is told too
        sets: rules
        with: {route: /coded-notes}
        exit: 5
        says: notes.reader
      - name: an invented answer that is read causes no failure
        with: {route: /sessions}
        exit: 5
        says: "{id: VALUE}"
        lacks: at-most-once

  - name: what an edit shows
    with: {curl: "curl localhost:3000<route> -H Idempotency-Key:1 -d '{\"reader\":\"ann\"}' -H Content-Type:application/json"}
    cases:
      - name: a count that expires
        env: {COUNTS_URL: "redis://127.0.0.1:14777"}
        cases:
          - name: is a quota if it refuses for good
            env: {BROKEN: "1"}
            with: {route: /allowed-passes}
            exit: 1
            says: Redis.month.value
            then: [{run: idemstorm check out, exit: 1, says: Redis.month.value}]
          - {name: passes as a quota that no retry uses, sets: rules, env: {BROKEN: ""}, with: {route: /allowed-passes}, exit: 0, says: Passed}
          - name: is a rate limit if it says to wait
            with: {route: /paced-passes}
            exit: 0
            says: Passed
            then: [{run: idemstorm run duplicate-key-race --out=load, exit: 0}]
      - {name: a 429 that ends with time is not raced, sets: rules, with: {route: /few-fees}, exit: 0, says: Passed}
      - name: a write that each attempt makes
        with: {curl: "curl -X POST localhost:3000/fines/6/settle"}
        cases:
          - {name: cannot be lost, env: {BROKEN: ""}, exit: 0, says: Passed}
          - {name: is work in the row that the request names, env: {BROKEN: "1"}, exit: 1, says: fines.paid}

  - name: a report that cannot be written hides no finding
    env: {BROKEN: "1"}
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /threads, body: {reader: ann}}
      taken.sh: mkdir -p load/index.html/taken && exec "$@"
    run: sh taken.sh idemstorm run race --out=load
    exit: 1
    says: [in threads, the reports may be incomplete]

  - name: a service may compare the bytes of a body
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /exact-notes, body: {reader: ann, pages: 3}}
    run: idemstorm run body-mismatch
    exit: 0

  - name: a worker that needs a build is started by its script
    sets: rules
    env: {BROKEN: ""}
    write:
      Procfile: "worker: node dist/packer.js\n"
      package.json: '{"scripts": {"worker": "node packer.js"}}'
    with: {curl: "curl localhost:3000/orders -H Idempotency-Key:1 --json '{\"grams\": 40}'"}
    exit: 0
    says: a script of its name starts

  - name: a read replica lags
    env: {REPLICA_URL: "postgres://library@copy:5432/library"}
    with: {curl: "curl localhost:3000/mirrored-threads -H Idempotency-Key:1 --json {}"}
    cases:
      - {name: behind the key, env: {BROKEN: "1"}, exit: 1, says: read from a replica}
      - {name: behind other rows, sets: rules, env: {BROKEN: ""}, exit: 0, says: Passed}

  - name: a mail reaches a second mailbox of the recording
    with: {source: --record=node flows.js mails}
    cases:
      - {name: and is dropped, env: {BROKEN: "1"}, exit: 5, says: A request with a used id}
      - {name: and is kept, sets: rules, env: {BROKEN: ""}, exit: 0, says: Passed}

  - name: a job that a job has queued gets errors
    sets: rules
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [node, chain.js], downloads: false}
        schema: {file: schema.sql}
        redis: {env: QUEUE_URL}
        request: {path: /orders}
        companions: [{name: packer, command: [node, chain.js, pack]}, {name: shipper, command: [node, chain.js, ship]}]
    run: idemstorm test
    cases:
      - {name: broken, env: {BROKEN: "1"}, exit: 1, says: 0 new rows in passes}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}

  - name: failing writes are the failures of SQLite
    run: idemstorm test --curl "curl -X POST localhost:3000/invoices/7/refund" --downloads=false -- node refund_in_file.js
    cases:
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: failures between its 2 effects}
      - {name: broken, sets: rules, env: {BROKEN: "1"}, exit: 1, says: invoices.state}

  - name: advice
    env: {BROKEN: ""}
    with: {desk: "curl -X POST localhost:3000/desks/3"}
    cases:
      - name: a request that works once meets its rival on copied data
        sets: rules
        run: idemstorm test "--curl=<desk>/book -H Idempotency-Key:1" --data=schema.sql --downloads=false -- node server.js
        exit: 0
        says: Passed
      - name: a refusal that is replayed as a success fails
        with: {curl: "<desk>/claim -H Idempotency-Key:1"}
        exit: 1
        says: two at once
      - name: a wrong state is named and its table stays compared
        sets: rules
        with: {curl: <desk>/take}
        exit: 1
        says: desks.state is "closed" instead of "taken"
        lacks: recommended
      - name: a recorded route without a key may repeat
        sets: rules
        with: {source: --record=node flows.js thread}
        exit: 5
        says: may_repeat
        lacks: "once:" # a second question
      - name: a service without a store is not blamed for a kill
        sets: rules
        write:
          idemstorm.yaml: |
            version: 6
            start: {command: [node, memory.js], one_process: true, downloads: false}
            setup: [{request: {path: /readers}}]
            request: {path: /tickets}
            key: {in: header, name: Idempotency-Key}
        run: idemstorm test --only=crash
        exit: 5
        says: keeps all its state in memory
      - name: a failure on a dump without settings names that guess
        append: {schema.sql: "\nSET check_function_bodies = false;\n-- PostgreSQL database dump complete\n"}
        run: idemstorm test "--curl=<desk>/take" --data=schema.sql --only=explore --downloads=false -- node server.js
        exit: 1
        says: "is partly a guess: this dump lacks the settings"

  - name: backlog
    sets: rules
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [node, server.js], one_process: true, downloads: false}
        schema: {file: schema.sql}
        setup: [{request: {path: /backlog/visits}}]
        request: {path: /backlog/returns}
        key: {in: header, name: Idempotency-Key}
    run: idemstorm test
    cases:
      - {name: a setup makes no late write look lost, env: {BROKEN: ""}, exit: 0, says: Passed}
      - {name: a setup hides no late second write, env: {BROKEN: 1}, exit: 1, says: shelves.books}

  - name: cards
    env: {BROKEN: ""}
    with:
      curl: >-
        curl localhost:3000/cards/<route> -H Idempotency-Key:1 --json '{"reader": "ann"}'
    cases:
      - {name: a retry after a success hides no lost write, with: {route: stocked}, exit: 1, says: lost work}
      - name: a retry after a success hides no lost call
        sets: rules
        with: {route: charged}
        exit: 5
        says: "once: [POST /v1/payment_intents at api.stripe.com]"

  # From here on, the suite keeps only what needs a real server or a job library. The tests of harness/probe/compete
  # and harness/tests/quick guard the rules of the other cases.
  - name: copies
    sets: rules
    env: {BROKEN: ""}
    with:
      curl: curl localhost:3000/copies/<route> --json '<body>'
      body: '{"title": "atlas", "reader": "ann", "copies": 2}'
      again: a retry did the work again when the test made room in
      assumed: your check for duplicates stopped them
    cases:
      - name: a retry that only the empty stock refuses is asked about
        with: {route: take}
        exit: 5
        says: <again> titles.copies
        then:
          - append: {idemstorm.yaml: "untested: [limit]\n"}
            run: idemstorm check out
            exit: 0
            says: "Assumed: titles.copies never has room for a second execution"
      - name: a race that the empty stock hides is asked about
        sets: suite
        env: {BROKEN: 1}
        with: {route: hold}
        exit: 5
        says: two duplicates at once both did the work
      - name: a protected request may take the whole stock
        sets: suite
        with: {route: hold}
        exit: 0
        says: duplicates with room left in titles.copies
      - {name: another value makes a rival for the last of a stock, with: {route: reserve}, exit: 1, says: titles.copies is -1}
      - name: a limit in the code hides no duplicate
        cases:
          - {name: broken course, with: {route: course}, env: {BROKEN: 1}, exit: 5, says: <again> courses.taken}
          - {name: correct course, with: {route: course}, exit: 0, says: Passed}
          - {name: broken reading, with: {route: reading}, env: {BROKEN: 1}, exit: 5, says: <again> guests}
          - name: early reading
            with: {route: reading}
            env: {BROKEN: early}
            exit: 5
            says: two duplicates at once both did the work when the test made room in guests
          - {name: correct reading, with: {route: reading}, exit: 0, says: <assumed> guests}
      - name: a full array hides no duplicate
        with: {route: circle, body: '{"reader": "ann"}'}
        cases:
          - {name: full array, sets: suite, env: {BROKEN: 1}, exit: 5, says: <again> the length of circles.members}
          - {name: known member, exit: 0, says: Passed, lacks: "<assumed> "} # a trial can show it
          - {name: last element, with: {route: code}, env: {BROKEN: 1}, exit: 5, says: <again> the length of circles.shelf}
      - name: an empty pool hides no duplicate
        with: {route: carrel, body: '{"reader": "ann", "floor": 1}'}
        cases:
          - {name: last free row, env: {BROKEN: 1}, exit: 5, says: <again> the pool of carrels}
          - {name: known holder, exit: 0, says: Passed, lacks: "<assumed> "}
          - name: named row
            with: {body: '{"reader": "ann", "id": 1}'}
            env: {BROKEN: 1}
            exit: 0
            says: Passed
            lacks: "<assumed> "
          - name: pool of one row
            with: {body: '{"reader": "ann", "floor": 2}'}
            env: {BROKEN: 1}
            exit: 0
            says: <assumed> the pool of carrels
      - name: a trial tells an amount from a reference
        with: {route: rare}
        says: rarities.copies
        cases:
          - name: reference
            with: {body: '{"branch": 1}'}
            exit: 0
            then: [{run: idemstorm check out, exit: 0, says: made room in rarities.copies}]
          - name: amount
            with: {body: '{"branch": 1, "n_id": 1}'}
            exit: 5
            then: [{run: idemstorm check out, exit: 5, says: made room in rarities.copies}]
      - name: a value of ours that breaks a rule is no rival
        write:
          idemstorm.yaml: |
            <library>
            key: {in: none}
            request: {path: /copies/hold, body: {title: atlas, reader: ann, copies: 2}}
            always: {known-readers: "SELECT reader FROM holds WHERE reader <> 'ann'"}
        run: idemstorm test
        exit: 0
        says: Passed
      - name: two requests meet at a far count of rows
        write:
          idemstorm.yaml: |
            <library>
            key: {in: none}
            request: {path: /copies/hall, body: {reader: "ann{{unique}}"}}
        run: idemstorm test
        exit: 1
        says: 2 new rows in holds instead of 1

  - name: gifts
    sets: rules
    with:
      giver: 6f1d2c0a-83b4-4e57-9a10-c2d94b7e5f31
      other-giver: e4a75b19-c0d6-48f3-b527-09c8d1e6a47c
      to-receiver: '"to": "b08e97d3-15fa-4c62-8d4b-7a3e60f1c9a8", "credit": 30'
      gift-by-id: >-
        curl localhost:3000/gifts -H Idempotency-Key:1 --json '{"from": "<giver>", <to-receiver>}'
      gift-of-reader: curl localhost:3000/gifts -H Idempotency-Key:1 -H X-Reader:<giver> --json '{<to-receiver>}'
      lost-credit: "two different requests: purses.credit"
    cases:
      - name: a lock on one row hides no missing lock on another
        sets: suite
        env: {BROKEN: 1}
        with: {curl: <gift-by-id>}
        exit: 1
        says: <lost-credit>
      # A pass only counts the limits of its search. The saved result names them.
      - name: a harmless read behind another lock passes
        env: {BROKEN: ""}
        with: {curl: <gift-by-id>}
        exit: 0
        says: of the search
        then: [{run: idemstorm check out, exit: 0, says: a request with another from}]
      - name: an overwritten row does not pass without a second user
        sets: suite
        env: {BROKEN: 1}
        with: {curl: <gift-of-reader>}
        exit: 5
        says: two requests with different locks on one row of purses.credit
        then:
          - before: "sed 's/X-Reader: .*//' idemstorm.yaml > users.yaml"
            append:
              users.yaml: |
                users: [{name: ann, headers: {X-Reader: <giver>}}, {name: ben, headers: {X-Reader: <other-giver>}}]
            run: idemstorm test --downloads=false users.yaml
            exit: 1
            says: <lost-credit>
      - name: a guarded read that no rival reaches is only named
        with: {curl: <gift-of-reader>}
        exit: 0
        says: of the search
        then: [{run: idemstorm check out, exit: 0, says: but not the lock that they take before they read it}]
        cases:
          - {name: lock, env: {GUARD: ""}}
          - {name: version, env: {GUARD: version}}
          - {name: both, env: {GUARD: both}}

  - name: orders
    sets: rules
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /orders, body: {grams: 40}}
        companions: [{name: packer, command: [node, packer.js], replicas: <packers>}]
        <queue>
    with: {packers: 2, queue: "", in-redis: "redis: {env: QUEUE_URL}"}
    cases:
      - name: the jobs of two requests meet and pass
        run: idemstorm test --out=out
        exit: 0
        says: of the search
        then: [{run: idemstorm check out, exit: 0, says: <limit>}]
        cases:
          - {name: with a lock, sets: suite, env: {BROKEN: ""}, with: {limit: the value 3 in shelves.books}}
          - {name: at a locked count, env: {TAKES: pass}, with: {limit: apart from their changes to passes}}
      - name: the jobs of two requests meet and fail
        run: idemstorm test --out=out
        exit: 1
        says: <harm>
        then: [{run: idemstorm check out, exit: 1, says: <harm>}]
        cases:
          - {name: at the last books, env: {BROKEN: check}, with: {queue: <in-redis>, harm: shelves.books is -3 instead of 0}}
          - name: in one process
            sets: suite
            env: {BROKEN: 1, AT_ONCE: 4}
            with: {packers: 1, queue: <in-redis>, harm: shelves.books is 57 instead of 54}
          - {name: at a limit in code, env: {BROKEN: 1, TAKES: seats}, with: {harm: courses.taken is 700002 instead of 699997}}
          - {name: at a free row, env: {BROKEN: 1, TAKES: locker}, with: {harm: lockers.token is empty}}
          - {name: at a count, env: {BROKEN: 1, TAKES: pass}, with: {harm: 2 new rows in passes instead of 1}}
          - {name: at a sum, sets: suite, env: {TAKES: freight}, with: {harm: 2 new rows in parcels instead of 1}}
          - {name: at tied numbers, env: {BROKEN: 1, TAKES: boxes}, with: {harm: piles.spare}}
          - {name: at a second limit, env: {BROKEN: 1, TAKES: both}, with: {harm: it was 699992 before the requests}}
          - name: after one failure
            env: {BROKEN: 1, TAKES: seats, FLAKY: 1}
            with: {harm: courses.taken is 700002 instead of 699997}
      - with: {packers: 1, queue: <in-redis>}
        sets: suite
        run: idemstorm test
        exit: 0
        says: failures in its job
        cases:
          - {name: a job whose rows a rewind has taken is no fault of the service, env: {SLOW: 1}}
          - {name: a worker that exits over a fault gives up its job, env: {EXITS: 1}}

  - name: withdrawals
    sets: rules
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /withdrawals, body: {}}
    run: idemstorm test --out=out
    cases:
      - name: a duplicate that a limit refuses does not pass
        exit: 5
        says: refused like a new request
        then: [{append: {idemstorm.yaml: "untested: [limit]\n"}, run: idemstorm check out, exit: 0, says: Passed}]
        cases:
          - {name: early, env: {LOOKS: early}}
          - {name: late, env: {LOOKS: late}}
          - {name: late with 409, env: {LOOKS: late, REFUSAL: 409}}
      - name: a duplicate that is replayed at a limit passes
        env: {LOOKS: ""}
        exit: 0
        says: The report lists 1 limit of the search.
        lacks: brings a limit near # a pass does not show how the search works
        then: [{run: idemstorm check out, exit: 0, says: the value 3 in shelves.books}]
      - name: the refusal of a limit is not recommended for retries
        env: {LOOKS: late}
        append: {schema.sql: "UPDATE shelves SET books = 3;\n"}
        run: idemstorm test
        exit: 5
        says: for which nothing is left gets the same answer
        lacks: Recommended

  - name: a quota that refuses no request leads to rewinds
    sets: rules
    write:
      idemstorm.yaml: |
        <library>
        request: {path: /visits, body: <body>}
    with: {body: "{}"}
    run: idemstorm test
    exit: 0
    says: new ones no longer change courses.taken
    cases:
      - {name: full at 20, env: {FULL_AT: 20}}
      - {name: full at 150, env: {FULL_AT: 150}}
      - {name: among choices, env: {FULL_AT: 150}, with: {body: "{room: '{{choice:east|west}}'}"}}
