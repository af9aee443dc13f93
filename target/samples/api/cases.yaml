# A whole back end, tested with its own test suite. boxoffice has five faults, which FAULTS turns on.
linux: true
copy: boxoffice
npm: .
env: {FAULTS: "", COLUMNS: 200}
run: idemstorm test --downloads=false --out out --record "<record>" <flags> -- node src/server.js
with:
  overdraft: "✗ POST /wallet/transfers: two different requests: wallets.balance_cents is -"
  pair: "✗ POST /tickets/{id}/cancel: at once with POST /tickets/{id}/check-in: tickets.status became both"
  webhook: "✗ POST /webhooks/payments: a retry:"
  sign-up: >-
    for path in signup login; do curl -s localhost:<port>/auth/$path
    --json '{"email": "a@example.com", "name": "A", "password": "made up words"}'; done

cases:
  - name: a suite with its own server shows an overdraft and a pair
    env: {FAULTS: all}
    with: {record: npm test, flags: '--only compete --route "POST /wallet/transfers" --route "POST /tickets/{id}/check-in"'}
    exit: 1
    says: [<overdraft>, <pair>, 2 routes failed]
    then:
      - {env: {FAULTS: ""}, run: idemstorm check out, exit: 1, says: [<overdraft>, <pair>]}
      - {run: cat idemstorm.yaml, exit: 0, matches: "record: 'npm test'", lacks: Bearer}
      - {run: cat out/junit.xml, exit: 0, matches: name="POST /wallet/transfers"}
  # The script creates no tables, so the migration of the project must be found.
  - name: a script of curl lines is recorded and its signature is made anew
    env: {FAULTS: webhook}
    with: {record: bash smoke.sh, flags: --only explore --route "POST /webhooks/payments"}
    exit: 1
    says: [<webhook>, The service needs its tables]
  - name: a command that calls the port of the Compose file is heard
    write:
      compose.yaml: |
        services:
          api: {build: ., ports: ["4000:3000"], environment: {DATABASE_URL: "postgres://postgres@db/shop"}}
          db: {image: postgres}
    with: {record: <sign-up>, port: 4000, flags: --schema schema.sql --only explore --route "POST /auth/login"}
    exit: 5
    says: [variables of api, 'may_repeat: ["POST /auth/login"]']
  - name: without the seal a command that calls the port is heard
    with:
      record: <sign-up>
      port: $PORT
      flags: --sealed=false --unguarded --schema schema.sql --only explore --route "POST /auth/login"
    exit: 5
    says: 'may_repeat: ["POST /auth/login"]'
    then:
      - {append: {idemstorm.yaml: "may_repeat: [POST /auth/login]\n"}, run: idemstorm check out, exit: 0, says: ✓ POST /auth/login}
  # The recording sees no change of /quote, /export and /archive.
  - name: a route that writes late is not taken for one that reads
    copy: testdata/late/server.js -> src/
    write: {notes.sql: "CREATE TABLE notes (id serial PRIMARY KEY, kind text)"}
    with:
      record: for path in note quote export archive; do curl -s localhost:$PORT/$path --json {}; done
      flags: --schema notes.sql --only explore --route "POST /quote" --route "POST /export" --route "POST /archive"
    exit: 5
    says: ["POST /quote not tested: it changes nothing", "? POST /export", "? POST /archive"]
    cases:
      - {name: without a log}
      - {name: beside a log of all requests, env: {ACCESS_LOG: 1}, write: {access.log: "\n"}}
  - name: a command that sends nothing gets the other ways
    with: {record: "true", flags: --schema schema.sql}
    exit: 2
    says: [sent no HTTP request, --curl]

  # Each call of the script has its own course, and none comes near the last seat.
  - name: two recorded requests of one route meet at the last of a stock
    sets: rules
    copy: [testdata/courses/server.js -> src/, testdata/courses/courses.sql]
    with:
      record: >-
        for n in 7 8; do curl -s localhost:$PORT/book --json '{"course": "c'$n'", "pupil": '$n'}'; done
      flags: --schema courses.sql --only compete --route "POST /book"
    cases:
      - {name: broken, env: {FAULTS: lock}, exit: 1, says: courses.seats is -1}
      - {name: correct, exit: 0, says: ✓ POST /book}

  - name: newsletter
    copy: testdata/newsletter/server.js -> src/
    write:
      suite.js: <before-suite>; process.env.PORT = 0; require('./src/server')()
      news.sql: CREATE TABLE editions (key text PRIMARY KEY, sent boolean); CREATE TABLE letters (key text); CREATE TABLE readers (id int)
    with: {record: node suite.js, flags: --schema news.sql --only explore --route "POST /editions"}
    cases:
      - name: a suite with its own database is recorded with its data
        with:
          before-suite: require('net').createServer().listen(21999); process.env.DATABASE_URL = 'postgres://a@127.0.0.1:21999/a'
        exit: 5
        says: [PostgreSQL of their own, another row in letters]
      - name: a route whose data were mocked does not pass
        with: {before-suite: "global.mock = { query() {} }"}
        exit: 5
        says: the recording saw no data
      - name: the timers of the project's own code are fired
        append: {src/server.js: "setInterval(Date, 1000); setInterval(Date, 3600000)"}
        with: {before-suite: "", curl: "curl -X POST localhost/editions -H Idempotency-Key:1"}
        run: idemstorm test --downloads=false --out out --schema news.sql --curl "<curl>" -- node src/server.js
        exit: 0
        says: the work of its timers
        then: [{run: cat out/test.json, exit: 0, says: '"timers"'}]

  - name: desk
    copy: testdata/desk -> src
    with: {record: node src/suite.js}
    cases:
      - name: only a route that replays as recorded gets a verdict
        with: {flags: --schema src/schema.sql --only explore --route "POST /guarded" --route "POST /bonus" --route "POST /photo"}
        exit: 5
        says:
          - "POST /guarded: the recorded request got 200, but its replay got 409"
          - "POST /bonus: the replay does less than the recorded request, which also added a row to bonuses"
          - ✓ POST /photo
      - name: a session in memory is made anew and no kill ends it
        with: {flags: --schema src/schema.sql --only crash-points --route "POST /private"}
        exit: 0
        says: [logged in again, ✓ POST /private]

  - name: the whole API
    sets: api
    with: {record: npm test, flags: ""}
    cases:
      - name: shows its five faults
        env: {FAULTS: all}
        exit: 1
        says:
          - <overdraft>
          - <pair>
          - <webhook>
          - 6 routes failed
          - "✗ POST /events/{id}/tickets: two at once:"
          - "✗ POST /wallet/withdrawals: a failure, then a retry:"
      - name: passes after two answers
        exit: 5
        says: DELETE /comments/{id} was not tested
        then:
          - append:
              idemstorm.yaml: |
                may_repeat: [POST /auth/login, 'POST /events/{id}/comments']
                untested: ['DELETE /comments/{id}']
            run: idemstorm check out
            exit: 0
            says: 15 routes passed
