name: every-body
start: {command: [node, server.js]}
request: {path: /orders, body: '{"item": "{{choice:book|lamp}} {{unique}}", "quantity": {{number:1-9}}}'}
other_body: '{"item": "piano", "quantity": 1}'
refused_body: '{"item": "book", "quantity": 0}'
failing_body: '{"item": "fire", "quantity": 1}'
slow_body: '{"item": "snail", "quantity": 1}'
users: [{name: a, headers: {X-User: a}}, {name: b, headers: {X-User: b}}]
contract: {profile: ietf}
evidence: {executions: 'SELECT id, idem_key AS key FROM orders'}
