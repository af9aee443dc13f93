# What idemstorm has to know of a service (docs/target-file.md). Try it out with:  idemstorm target check FILE
# look at request.body: no field of it takes {{unique}}, so that evidence has to name the key
name: orders

url: ['http://127.0.0.1:8080']   # base URLs of the running service; with several, duplicates go to all of them

request:
  method: POST
  path: /orders
  # the same for all requests under a key: {{unique}} {{number:1-9}} {{choice:a|b}} {{timestamp}}
  body: '{"item": "text"}'
# Bodies that let more be judged. Each is sent under keys of its own.
# other_body: ''     # asks for something else under a used key
# slow_body: ''      # succeeds, and takes half a second or so: duplicates meet it in flight
# refused_body: ''   # is refused with 4xx
# failing_body: ''   # fails with 5xx

key: {header: Idempotency-Key}   # format: uuid4, uuid7, opaque or quoted; by default that of the profile

# auth: {Authorization: Bearer TOKEN}   # headers of a user that exists

contract:
  profile: ietf   # adr0138, ietf or stripe: docs/profiles.md; what your service does otherwise is written below
  # replay: {does: replays, marker: "Idempotency-Replayed: true"}
  # mismatch: {does: refuses, status: [409]}
  # in_flight: {does: waits}

evidence:   # how executions are counted: one row, object or line for each
  http: {path: /internal/orders, key: idempotency_key}   # a JSON array; or executions, with database.url
  # by: token        # where the service does not store the key: a column token that holds {{unique}}
# recovers_within: 5s   # after a fault every key has its final answer by then
