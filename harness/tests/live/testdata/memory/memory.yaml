# A service that keeps its keys and payments in the memory of one process.
name: memory
start:
  command: [/usr/bin/python3, app.py]
  dir: .
  env: {LOCKED: "no"}
  one_process: true
request: {path: /payments, body: '{"amount": 10}'}
evidence: {http: {path: /payments, key: key, id: id}}
