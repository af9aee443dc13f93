# The default test on services whose work ends late, or never.
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
dotenv: true
run: idemstorm test --out=out
with:
  post: |-
    version: 6
    schema: {file: schema.sql}
  node: "start: {command: [node, server.js], downloads: false}"
  parcel: "request: {path: /parcels, body: {cents: 740}}"

cases:
  - name: an error that is saved
    write:
      idemstorm.yaml: |
        <post>
        <node>
        request: {path: /labels, body: {grams: 900}}
        calls: {carrier.example: {answers: [{request: POST /labels, status: 201}], once: [POST /labels]}}
    lacks: Waiting up to
    cases:
      - name: for good
        env: {BROKEN: 1}
        exit: 1
        says: [POST /labels at carrier.example was carried out, and the service saved it as failed, Then the service saved the failure]
        then:
          - {run: idemstorm check out, exit: 1, says: saved it as failed}
      - {name: for a while, env: {BROKEN: ""}, exit: 0, says: Passed}

  - name: an error with status 200 is no success
    write:
      idemstorm.yaml: |
        <post>
        <node>
        request: {path: /refunds, body: {cents: 740}}
        <answers>
    cases:
      - name: undeclared
        with: {answers: ""}
        exit: 5
        says: [200 with an error (the till is empty), 'answers: {success: [{status: 200, json: {"success": false}}]}']
        then:
          - {run: idemstorm run race --out=race, exit: 5, says: its work may never have run}
      - name: declared
        with: {answers: 'answers: {success: [{status: 200, json: {"success": false}}]}'}
        run: idemstorm test --out=out --only race
        exit: 0

  - name: a worker that polls seldom
    write:
      idemstorm.yaml: |
        <post>
        <node>
        <parcel>
        companions: [{name: cashier, command: [node, cashier.js], replicas: 1}]
    cases:
      - {name: pays twice, env: {BROKEN: 1}, exit: 1, says: tills.cents}
      - {name: pays once, sets: rules, env: {BROKEN: ""}, exit: 0, says: failures in its job}

  - name: a 202 after a failure
    write:
      idemstorm.yaml: |
        <post>
        <node>
        request: {path: /couriers, body: {cents: 740}}
    run: idemstorm test --only crash-points
    cases:
      - {name: is a promise, env: {BROKEN: 1}, exit: 1, says: 0 new rows in fares}
      - {name: may ask to come again, env: {BROKEN: ""}, exit: 0, says: Passed}

  - name: two servers of one command both read PORT
    write:
      both.sh: |
        node -e "require('http').createServer((_, to) => to.writeHead(404).end()).listen(process.env.PORT ?? 8472, '127.0.0.1', () => require('child_process').spawn('node', ['server.js'], {stdio: 'inherit'}))"
      idemstorm.yaml: |
        <post>
        start: {command: [sh, both.sh], port: 8471, downloads: false}
        <parcel>
    run: idemstorm test --only explore
    exit: 0
    says: "port_env: none"

  - name: a scheduler that is only named costs no wait
    before: npm pkg set dependencies.node-cron=4
    write:
      idemstorm.yaml: |
        <post>
        <node>
        <parcel>
    run: idemstorm test --verbose
    exit: 0
    lacks: timers

  - name: a nightly job
    write:
      requirements.txt: "APScheduler\n"
      idemstorm.yaml: |
        <post>
        start: {command: [/usr/bin/python3, nightly.py], downloads: false}
        <parcel>
    cases:
      - {name: charges twice, env: {BROKEN: 1}, exit: 1, says: a timer made 2 new rows in charges}
      - {name: charges once, sets: rules, env: {BROKEN: ""}, exit: 0, says: the work of its timers}
      - name: that keeps its own time is asked about
        write: {requirements.txt: ""}
        sets: rules
        env: {BROKEN: 1, OWN_CLOCK: 1}
        exit: 5
        says: it looked at the clock and did nothing

  - name: the variables of the shell do not disturb the test
    before: "sed -i 's/key text UNIQUE/key text/' schema.sql"
    env: {PGOPTIONS: -c search_path=nowhere}
    write:
      spaced.sh: 'export TMPDIR="$2/a b"; mkdir "$TMPDIR"; exec "$1" test'
      idemstorm.yaml: |
        <post>
        start: {command: [node, server.js], downloads: false, env: {PGOPTIONS: ""}}
        <parcel>
    run: sh spaced.sh idemstorm <tmp>
    exit: 1
    says: saved 2 times
