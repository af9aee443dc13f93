# A few consumers for each change. make consumers tests every example with every mistake, and measures its seconds.
cases:
  - name: a broken and a correct consumer get their verdicts
    copy: .
    npm: node
    env: {NO_COLOR: 1, PYTHONDONTWRITEBYTECODE: 1}
    run: idemstorm test --verbose <file> --out <tmp> --only explore,crash-points
    lacks: " request" # a consumer gets messages
    then: [{run: gzip -dc <tmp>/check/effects.json.gz, exit: 0, says: '"varied"'}] # the check has tried another amount
    cases:
      - name: broken
        env: {MISTAKE: ack-before-commit}
        with: {file: node/sqs.yaml}
        exit: 1
        says: only after its work is committed
      - {name: correct, env: {MISTAKE: ""}, with: {file: node/kafka.yaml}, exit: 0}

  - name: a consumer that retries in place gets its database back
    copy: .
    npm: node
    run: idemstorm explore node/kafka_in_place.yml --crash-points --fault kill-postgres --out <tmp>
    exit: 0

  - name: a message gets an id only if its consumer needs one
    linux: true
    copy: [testdata/by_id.js, schema.sql, node/package.json, node/package-lock.json]
    npm: .
    before: mkdir <tmp>/shared <tmp>/private
    write:
      idemstorm.yaml: |
        version: 6
        start: {command: [node, by_id.js], downloads: false}
        schema: {file: schema.sql}
        stores: {NATS_URL: nats}
        message:
          queue: transfers
          body: {id: "{{key}}", amount: 500}
        allow: [<tmp>/shared]
    run: idemstorm test
    cases:
      - name: it needs one
        env: {RECOVERED: ""}
        exit: 1
        once: needs the broker's id
        then: [{run: cat idemstorm.yaml, exit: 0, matches: '(?s)\{\{key}}.*\{\{key}}'}] # message.id is written
      - once: but later ones did
        then: [{run: cat idemstorm.yaml, exit: 0, once: "{{key}}"}]
        cases:
          - {name: it had an outage, env: {RECOVERED: <tmp>/shared/recovered}, exit: 1}
          - {name: each start has one, sets: rules, env: {RECOVERED: <tmp>/private/recovered}, exit: 5}
