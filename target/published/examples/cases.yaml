# What README.md says beyond its table of commands. examples_test.go runs that table, in the same project.
copy: . -> target/published/examples
npm: [target/published/examples/express-idempotency, target/published/examples/node-idempotency]
env: {NO_COLOR: 1}

cases:
  # express-4: after a failure, the library deletes the claim twice, and waits for one of both only.
  - name: a late delete takes a retry's claim away
    sets: [suite, examples]
    with: {folder: target/published/examples/express-idempotency}
    run: idemstorm explore --crash-points --fault 57014 --quiet-after 3m --target <folder>/<file> --out <tmp>
    exit: 1
    says: "it arrived after the retry: DELETE FROM idempotency_resources"
    cases:
      - {name: as it is, with: {file: postgres.yaml}}
      # On a busy machine, the test measures such a wait by itself.
      - name: with a wait
        with: {file: late.yaml}
        before: cat <folder>/postgres.yaml > <folder>/late.yaml
        append: {target/published/examples/express-idempotency/late.yaml: "effects_within: 300ms\n"}

  # Its 500 packages would take longer to install than the other examples take to run.
  - name: Parse Server refuses a repeated request that it has executed
    sets: examples
    npm: target/published/examples/parse-server
    with: {file: target/published/examples/parse-server/parse.yaml}
    exit: 1
    matches: "(?m)^✗ executed-not-refused failed|^  Failed +(.*, )?executed-not-refused(,|$)"
    cases:
      - {name: race, run: idemstorm run race --target <file> --out <tmp> --verbose}
      - {name: explore, run: idemstorm explore --target <file> --out <tmp>}
