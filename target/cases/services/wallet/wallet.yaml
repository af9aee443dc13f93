version: 6
name: wallet
start:
  command: [./wallet]   # go build
  ready: /healthz
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"payee": "{{choice:shop|cafe}}", "cents": {{number:1-999}}}'
other_body: '{"payee": "cinema", "cents": 1200}'
other_requests: [{path: /donations}, {headers: {X-Tenant: museum}}]
refused_body: '{"payee": "bank", "cents": 200000000}'
key: {format: opaque}
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
contract:
  profile: ietf
  replay: {does: replays}
  respelled: {does: replays}
  after_4xx: {does: replays}
  in_flight: {does: waits}
  mismatch_in_flight: {does: waits}
  after_5xx: {does: executes}
lock_lifetime: none
