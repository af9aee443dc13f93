version: 6
name: large
start:
  command: [node, server.js]   # npm ci
  ready: /healthz
schema: {command: [node, models.js]}
setup:
  - request: {path: /carts, body: '{}'}
    save: {cart: id}
request: {path: "/carts/{{cart}}/checkout", body: '{}'}
contract: {profile: ietf}
lock_lifetime: none
