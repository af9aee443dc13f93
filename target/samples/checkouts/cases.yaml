# Checkouts that call api.stripe.com with Stripe's SDKs, from a curl line. Each fails only when it is broken.
sets: checkouts
linux: true
before: unshare --user --map-root-user --net --mount true # they may run only in the sealed network
with:
  curl: >-
    curl http://localhost:3000/checkout -H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed' --json '{"amount": 900}'
  out: broken
run: idemstorm test --curl "<curl>" --downloads=false --out <tmp>/<out> <start>
env: {BROKEN: 1}
exit: 1
says: 2 calls of POST /v1/payment_intents at api.stripe.com
then:
  - before: rm -f idemstorm.yaml # the second test begins as the first did
    env: {BROKEN: ""}
    with: {out: correct}
    exit: 0
    says: "Wrote calls: {api.stripe.com: {simulate: stripe}}"

cases:
  - {name: Node, sets: [suite, checkouts], copy: node, npm: ., with: {start: --only explore -- node server.js}}
  - {name: Go, copy: go, build: {checkout: go}, with: {start: -- ./checkout}}
  # The distribution's packages are for its own Python.
  - {name: Python, copy: python, with: {start: -- /usr/bin/python3 server.py}}
