name: payments
start:
  command: [./locks]
  env: {CLAIM: lock-that-stays, PAYMENTS: redis}
redis: {address_env: REDIS_ADDR}
request: {path: /payments, body: '{"amount": 10}'}
evidence: {http: {path: /payments, key: key, id: id}}
