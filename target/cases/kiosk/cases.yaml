# The default test beside workers that have nothing to do, errors that cannot happen, and a store inside the service.
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
dotenv: true
run: idemstorm test --out=out
with:
  kiosk: |-
    version: 6
    start: {command: [node, server.js], downloads: false}
    schema: {file: schema.sql}
  stamps: |-
    version: 6
    start: {command: [python3, stamps.py], downloads: false}
    stores: {DATABASE: sqlite}

cases:
  - name: a commit loses a conflict only where it can
    write:
      idemstorm.yaml: |
        <kiosk>
        request: {path: /members}
    cases:
      - {name: read committed, env: {LEVEL: READ COMMITTED}, exit: 0, says: Passed}
      - {name: serializable, env: {LEVEL: SERIALIZABLE}, exit: 1, says: [was lost, (COMMIT) the database answers with error 40001]}
      - name: a deferred constraint
        sets: rules
        append: {schema.sql: "ALTER TABLE wallets ADD FOREIGN KEY (member) REFERENCES members INITIALLY DEFERRED;\n"}
        exit: 1
        says: was lost

  - name: an idle worker
    write:
      idemstorm.yaml: |
        <kiosk>
        request: {path: /tickets}
        companions: [{name: cashier, command: [node, cashier.js]}]
        <stores>
    with: {stores: "", queue: 'stores: {"127.0.0.1:14778": redis}', asks: The request has left no work to cashier}
    cases:
      - name: may only be slow
        env: {EVERY: 3600000}
        exit: 5
        says: <asks>
        lacks: proves nothing
        then:
          - {append: {idemstorm.yaml: "untested: [worker]\n"}, run: idemstorm check out, exit: 0, says: Passed}
      - name: that waits for a queue needs no question
        sets: rules
        env: {QUEUE_URL: "redis://127.0.0.1:14778"}
        with: {stores: <queue>}
        exit: 0
        says: Passed
      - name: that also has a timer needs one
        sets: rules
        env: {QUEUE_URL: "redis://127.0.0.1:14778", EVERY: 3600000}
        with: {stores: <queue>}
        exit: 5
        says: <asks>

  - name: a race keeps its lines if the first play for them fails
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [node, expiring.js], downloads: false}
        schema: {sql: "CREATE TABLE tickets (id serial PRIMARY KEY, key text)"}
        request: {path: /tickets}
    exit: 1
    says: [in tickets, "expiring.js:12", "expiring.js:13"]

  - name: SQLite
    write:
      idemstorm.yaml: |
        <stamps>
        request: {path: <route>}
    with: {route: /stamps}
    cases:
      - {name: a race names the line of its write, env: {BROKEN: 1}, exit: 1, says: [2 new rows in stamps, "stamps.py:32"]}
      - {name: a template is no Python file, sets: rules, env: {BROKEN: ""}, exit: 0, says: Passed}
      - name: a replay needs no step beside a mail
        sets: rules
        env: {BROKEN: "", MAILS: 1}
        write:
          idemstorm.yaml: |
            version: 6
            start: {command: [python3, stamps.py], downloads: false}
            stores: {DATABASE: sqlite, "localhost:1025": mail}
            mail: {may_be: lost}
            request: {path: /stamps}
        exit: 0
        says: Passed
      - name: a job may lag behind two requests
        sets: rules
        with: {route: /orders}
        run: idemstorm test --only=compete --out=out
        exit: 0
        says: Passed
        then: [{run: idemstorm check out, exit: 0, says: Passed}]
      - name: a job lags only when two requests meet
        with: {route: /prints}
        run: idemstorm test --only=compete --out=out
        cases:
          - {name: and ends, env: {BROKEN: ""}, exit: 0, says: Passed, then: [{run: idemstorm check out, exit: 0, says: Passed}]}
          - name: and ends beside a database server that it does not use
            env: {BROKEN: ""}
            append: {idemstorm.yaml: "schema: {sql: CREATE TABLE unused (id int)}\n"}
            exit: 0
            says: Passed
          - {name: and never ends, sets: rules, env: {BROKEN: 1}, exit: 1, says: in tasks instead of 0}
