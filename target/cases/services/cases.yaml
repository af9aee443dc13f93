# Single stages and commands. services.yaml lists the mistakes, for make mistakes and make zoo.
copy:
  - "*.yaml"
  - wallet/*.yaml -> wallet/
  - wallet/*.sql -> wallet/
  - tickets/*.yaml -> tickets/
  - shop -> shop
build: {wallet/wallet: wallet, tickets/tickets: tickets}
npm: shop
env: {NO_COLOR: 1, BUG: ""}

cases:
  - name: a correct service passes all stages
    slow: true
    run: idemstorm test --verbose wallet/wallet.yaml --out <tmp> --thorough
    exit: 0
    matches:
      - (?m)^✓ explore +passed
      - (?m)^✓ answers +passed
      - (?m)^✓ variations +passed
      - (?m)^✓ race +passed
      - (?m)^✓ fail-open +passed
      - (?m)^✓ crash-points +passed
      - (?m)^✓ storm +passed
      - (?m)^✓ outage +passed
      - (?m)^✓ crash +passed
    then: # the two stages took their controls from others
      - {run: idemstorm check <tmp>, exit: 0}
      - {run: idemstorm check <tmp>/race, exit: 0}
      - {run: idemstorm check <tmp>/crash-points, exit: 0}
  # The lock of this service also expires. A whole test ends at that race, before it comes to this stage.
  - name: the stage fail-open finds a service that fails open
    env: {BUG: fails-open}
    run: idemstorm test --verbose tickets/tickets.yaml --out <tmp> --only fail-open
    exit: 1
    matches: (?m)^✗ fail-open +failed
  - name: a curl line is enough to find a value that is not compared
    dir: wallet
    env: {COLUMNS: 200}
    with:
      curl: >-
        curl localhost/payments -H Idempotency-Key:1 -H 'Authorization: Bearer ann' --json '{"payee": "shop", "cents": 5}'
    run: idemstorm test --verbose --curl "<curl>" --schema schema.sql --only variations -- ./wallet
    exit: 0
    matches: ✓ variations
    then: [{env: {BUG: payee-ignored}, exit: 1, matches: only in the member payee}]
