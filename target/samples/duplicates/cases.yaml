# The examples of the pages on webhooks, forms and background jobs.
copy: [., ../../cases/services/few-keys.yaml]
npm: .

cases:
  - name: each example fails only when broken
    env: {BROKEN: ""}
    exit: 0
    then: [{env: {BROKEN: 1}, exit: 1, says: <harm>}]
    cases:
      - {name: webhook, run: idemstorm explore webhook.yaml, with: {harm: at-most-once}}
      - {name: two-events, run: idemstorm test two-events.yaml --only pair-1, with: {harm: "deliver one operation, and each of them"}}
      - {name: refund, sets: rules, run: idemstorm test refund.yaml --only webhooks, with: {harm: The webhook overtook the request}}
      - {name: any-order, sets: rules, run: "idemstorm explore any-order.yaml --requests older,newer", with: {harm: depends on the order}}
      - {name: form, sets: rules, run: idemstorm explore form.yaml, with: {harm: at-most-once}}
      - {name: stripe, sets: rules, run: idemstorm explore stripe.yaml --preemptions 1, with: {harm: /v1/payment_intents}}
      - {name: receipt, run: idemstorm explore receipt.yaml --crash-points --fault cut-after, with: {harm: at-most-once}}
      - {name: ticket, run: idemstorm explore ticket.yaml --crash-points --fault cut-before, with: {harm: acked-durable}}
      - {name: job, run: idemstorm test job.yaml --only explore, with: {harm: Both jobs read receipts}}

  # Each run starts Node anew, which takes seconds on a busy machine. A job is only looked for within the stated time.
  - name: a command can run twice
    before: "sed 's/effects_within: 2s/effects_within: 10s/; s/every: 200ms/every: 1s/' cron.yaml > patient.yaml"
    env: {BROKEN: 1}
    run: idemstorm explore patient.yaml
    exit: 1
    says: CRON 1 CRON 2
  - name: faults strike the steps of a job
    sets: rules
    env: {BROKEN: 1}
    run: idemstorm explore job.yaml --crash-points --fault kill-server
    exit: 1
    says: After the answer, in the background
  # Under load the job's one transaction takes longer than the target file says, and shows nothing until it commits.
  - name: a long batch is no lost work
    copy: testdata/batch.*
    env: {BROKEN: ""}
    run: idemstorm run few-keys.yaml --target batch.yaml
    exit: 0
  - name: a relay that pauses after a failed call loses no work
    slow: true
    copy: testdata/relay.*
    run: idemstorm explore relay.yaml --crash-points --fault cut-after
    cases:
      - {name: short pause, env: {PAUSE: 2 seconds}, exit: 0}
      - {name: long pause, env: {PAUSE: 30 minutes}, exit: 0, says: set the times of its open rows back}
      - {name: too long a pause, env: {PAUSE: 2 hours}, exit: 5, says: a job left its work unfinished}
  - name: the lease of an outbox is ended
    slow: true
    copy: testdata/outbox.*
    run: idemstorm explore outbox.yaml --crash-points --fault <fault>
    with: {fault: kill-server}
    cases:
      - {name: correct, env: {MISTAKE: ""}, exit: 0, says: set the times of its open rows back}
      - {name: no key, env: {MISTAKE: no-key}, exit: 1, says: [at-most-once, "After the answer, in the background"]}
      - {name: a time in the key, sets: rules, env: {KEY: first-try}, exit: 5, says: may have changed the idempotency key}
      - {name: only at the start, env: {MISTAKE: only-at-start}, with: {fault: cut-before}, exit: 5, says: a job left its work unfinished}
  - name: an unknown protocol that pushes ends the search
    copy: testdata/pushes.*
    env: {BROKEN: ""}
    run: idemstorm explore pushes.yaml
    exit: 3
    says: stores.BROKER pushes data
  - name: the load has signatures and cookies
    env: {BROKEN: ""}
    run: idemstorm run few-keys.yaml --target webhook.yaml
    exit: 0
    then:
      - before: cat form.yaml > upload.yaml
        append: {upload.yaml: "  files: {attachment: schema.sql}\n"}
        run: idemstorm run few-keys.yaml --target upload.yaml
        exit: 0
  - name: a wrong secret is named
    before: "sed 's/secret: example/secret: another/' webhook.yaml > wrong.yaml"
    env: {BROKEN: ""}
    run: idemstorm target check wrong.yaml
    exit: 5
    says: "webhook.secret: the service refused the request: 400 invalid signature"

  - name: SQLite
    copy: testdata/sqlite.py
    cases:
      - name: it needs no evidence
        copy: testdata/sqlite.yaml
        env: {BROKEN: ""}
        run: idemstorm test sqlite.yaml --only crash-points,race
        exit: 0
        says: "Not checked: the orders of the statements to SQLite"
      - name: the quick suite has a verdict
        sets: rules
        copy: testdata/sqlite.yaml
        run: idemstorm run sqlite.yaml --suite quick
        cases:
          - {name: correct, env: {BROKEN: ""}, exit: 0, says: crash}
          - {name: broken, env: {BROKEN: 1}, exit: 1, says: orders}
      - name: a sealed service gets a copy of the database in its folder
        write:
          own.yaml: |
            version: 6
            start: {command: [python3, sqlite.py], env: {DATABASE: shop.db}, downloads: false}
            request: {path: /orders, body: {item: a-planted-item}}
        env: {BROKEN: 1}
        run: idemstorm test own.yaml --only explore
        exit: 1
        says: one more new row in orders
        then:
          - {run: test -e shop.db, exit: 1} # the database of the test has not stayed in the project
          - env: {BROKEN: "", IDEMSTORM_NO_SECCOMP: 1}
            run: idemstorm target check own.yaml
            exit: 2
            says: The service writes to shop.db
          # Without a view, the database that the start creates stays, and each testbed gets a copy.
          - before: cat own.yaml > real.yaml
            append: {real.yaml: "allow: [.]\n"}
            run: idemstorm test real.yaml --only explore
            exit: 1
            says: one more new row in orders
          - {run: grep -c a-planted-item shop.db, exit: 1} # the file exists, and no request has reached it
      - name: a database that a request creates behind a link is captured too
        before: ln -s <tmp> linked
        write:
          late.yaml: |
            version: 6
            start: {command: [python3, sqlite.py], env: {DATABASE: linked/shop.db, LATE: "1"}, downloads: false}
            request: {path: /orders, body: {item: book}}
        env: {BROKEN: 1}
        run: idemstorm test late.yaml --only explore
        exit: 1
        says: one more new row in orders
