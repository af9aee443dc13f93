name: logged
start:
  command: [./profiled, -profile, ietf, -forget, "FORGETS"]
  one_process: true
request:
  path: /orders
  body: '{"item": "book", "reference": "{{unique}}"}'
auth: {Authorization: Bearer ann}
contract: {profile: ietf}
evidence:
  http: {path: /executions, list: data.orders, token: reference, id: id}
  file: {path: stdout, pattern: 'executed (?P<id>\S+) for (?P<token>\S+)'}
