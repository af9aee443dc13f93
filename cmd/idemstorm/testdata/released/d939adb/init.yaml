# More fields: docs/target-file.md. Try it out: idemstorm target check FILE
# Check request.body: no field of it takes {{unique}}, so that evidence has to name the key
# Check evidence: the document does not say where to count executions; write a source
name: orders
url: ['http://127.0.0.1:8080']   # with several processes, list them all
request:
  method: POST
  path: /orders
  body: '{"item": "text"}'   # {{unique}}, {{number:1-9}} and {{choice:a|b}} are generated for each key
# other_body: ''    # a different request; it is sent under a used key
# refused_body: ''  # a request that the service refuses with 4xx
# auth: {Authorization: Bearer TOKEN}
contract:
  profile: ietf   # adr0138, ietf or stripe, see docs/profiles.md
evidence:   # one row, object or line for each execution
  # Complete one of these; without it nothing can be judged.
  # executions: SELECT id, idempotency_key AS key FROM orders   # needs database.url
  http: {path: /internal/orders, key: idempotency_key}        # a JSON array
  # file: {path: service.log, pattern: 'charged (?P<key>\S+)'}  # lines of a log
