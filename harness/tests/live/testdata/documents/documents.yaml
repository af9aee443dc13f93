name: payments
start:
  command: [./documents]
  env: {MODE: right}
stores:
  MONGO_URL: {url: "mongodb://{{address}}/shop", command: [mongod, --bind_ip, 127.0.0.1, --port, "{{port}}", --dbpath, "{{data_dir}}"]}
request: {path: /payments, body: '{"cents": {{number}}}'}
evidence: {command: [./documents, list]}
