version: 6
name: wallet-queue
start:
  command: [./wallet]
  env: {QUEUE: "on"}
  ready: /healthz
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"payee": "{{choice:shop|cafe}}", "cents": {{number:1-999}}}'
other_body: '{"payee": "cinema", "cents": 1200}'
key: {format: opaque}
auth: {Authorization: Bearer ann}
contract:
  profile: ietf
  in_flight: {does: waits}
  mismatch_in_flight: {does: waits}
effects_within: 2s
lock_lifetime: none
