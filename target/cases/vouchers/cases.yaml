# Harm decides the verdict: lost work fails, and a wrong answer beside right data is a warning.
linux: true
copy: schema.sql
build: {vouchers: .}
write:
  idemstorm.yaml: |
    version: <version>
    start: {command: [./vouchers], downloads: false}
    schema: {file: schema.sql}
    request: {path: <route>}
    <key>
run: idemstorm test --out out <flags>
with:
  version: "6"
  flags: ""
  key: "key: {in: none}"
  header: "contract: {replay: {does: refuses, status: [409]}}"
  misled: as it does after a whole execution

cases:
  - name: a voucher that is spent without its credit fails
    with: {route: /spend-apart}
    exit: 1
    says: [0 new rows in credits instead of 1, Each retry got 403, <misled>]
    then:
      - {run: idemstorm check out, exit: 1, says: <misled>}
  - {name: the time of a visit cannot be lost, with: {route: /spend}, exit: 0, says: No violation found}
  - {name: a key that stays used after an error fails, sets: rules, with: {route: /keep-key, key: <header>}, exit: 1, says: <misled>}
  - {name: a lock with the same answer passes, sets: rules, with: {route: /lock-key, key: <header>}, exit: 0, says: No violation found}
  - {name: a key that is called failed passes, sets: rules, with: {route: /retire-key, key: <header>}, exit: 0, says: No violation found}
  - name: an error for each duplicate is a warning
    with: {route: /join}
    exit: 0
    says: ["! POST /join", always answered 500, --strict, No harm found]
    then:
      - {run: idemstorm check out, exit: 0, says: No harm found}
  - name: run and explore weigh such an error as test does
    with: {route: /join-once, key: "key: {in: header}"}
    run: idemstorm run race
    exit: 0
    says: ["! ", --strict]
    then:
      - {run: idemstorm run race --strict, exit: 1, says: --strict}
      - {run: idemstorm explore, exit: 0, says: That is a warning}
      - {run: idemstorm explore --strict, exit: 1}
  - {name: a strict test fails it, sets: rules, with: {route: /join, flags: --strict}, exit: 1, says: always answered 500}
  - {name: an older file gets the warning too, sets: rules, with: {route: /join, version: "5"}, exit: 0, says: [always answered 500, 5 is read as 6]}
  - {name: a warning hides no lost work, sets: rules, with: {route: /join-apart}, exit: 1, says: [Each retry got 500, <misled>]}
