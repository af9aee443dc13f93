name: profiled
start:
  command: [./profiled, -profile, PROFILE, -break, "BROKEN"]
  one_process: true                # it keeps its keys in memory
request:
  path: /orders
  body: '{"item": "book", "reference": "{{unique}}"}'
other_body: '{"item": "lamp", "reference": "{{unique}}"}'
other_requests: [{path: /gifts}, {method: PUT}, {query: currency=EUR}, {headers: {X-Tenant: other}}]
refused_body: '{"item": "book", "reference": "{{unique}}", "outcome": "refuse"}'
failing_body: '{"item": "book", "reference": "{{unique}}", "outcome": "fail"}'
slow_body: '{"item": "book", "reference": "{{unique}}", "sleep_ms": 400}'
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
contract: {profile: PROFILE, malformed_key: {does: refuses}}
evidence:
  http: {path: /executions, list: data.orders, token: reference, id: id}
