# More fields: idemstorm help target-file
version: 6
start:
  command: [node, server.js]   # gets PORT and DATABASE_URL by default
  port: 27301
  downloads: false
  env:
    CLAIM: check
request:
  method: POST
  path: /orders
  headers:
    Content-Type: application/json
    Host: '127.0.0.1:27301'
  body: '{"item": "book", "quantity": 1}'
key: {in: header, name: Idempotency-Key, format: uuid4, value: "7c9e6679-7425-40de-944b-e07fc1f90ae7"}
# other_body: ''   # a different request; it is sent under a used key
# contract: {profile: ietf}   # the answers that the service promises, see idemstorm help profiles
data: ["dump.sql"]
