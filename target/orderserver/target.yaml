# The bundled order server, described as any other server is. `idemstorm run` and `idemstorm explore` use this file unless --target names another.
version: 6
name: orders
sealed: false                             # it uses only the stores that it is given, and a seal would add to its latencies

start:
  command: ["{{idemstorm}}", serve, --addr, "127.0.0.1:{{port}}", --disposable-database]
  ready: /readyz
  store_env: IDEMPOTENCY_DATABASE_URL     # the keys have a connection pool of their own, so that their database can fail alone
  redis_env: IDEMSTORM_REDIS_ADDR
  env: {ADMIN_TOKEN: "{{secret}}"}
  options:                                # what scenarios and flags may change
    stale_after: [--stale-after, "{{value}}"]
    deadline: [--request-deadline, "{{value}}"]
    handler_delay: [--handler-delay, "{{value}}"]
    pool: [--pool-size, "{{value}}"]
    store_pool: [--store-pool-size, "{{value}}"]
    isolation: [--isolation, "{{value}}"]
    strategy: [--strategy, "{{value}}"]
    variant: [--variant, "{{value}}"]
    ttl: [--ttl, "{{value}}"]

schema: {command: ["{{idemstorm}}", migrate, up]}
seed: {command: ["{{idemstorm}}", seed, --users, "{{users}}", --positions, "{{positions}}", --cash, "{{cash}}", --seed, "{{seed}}"]}
commands:
  cleanup: ["{{idemstorm}}", cleanup]
  erase: ["{{idemstorm}}", erase, --user, "{{user}}"]
admin:
  flags: /admin/flags
  clock: /admin/clock
  headers: {Authorization: "Bearer {{secret}}"}

reduction: true                           # requests meet only in the database
idle: true                                # without a request, the server sends no statements

auth: {Authorization: "Bearer {{token}}"}
contract: {profile: adr0138, exact: true}

main: order
endpoints:
  order:
    path: /api/trading/orders
    body: '{"symbol":"{{choice:AAPL|MSFT|NVDA|AMZN|GOOG|META|TSLA|AMD}}","side":"buy","quantity":{{number:1-5}},"type":"market"}'
    other_body: '{"symbol":"{{choice:AAPL|MSFT|NVDA|AMZN|GOOG|META|TSLA|AMD}}","side":"buy","quantity":{{number:6-9}},"type":"market"}'
    refused_body: '{"symbol":"{{choice:AAPL|MSFT|NVDA|AMZN|GOOG|META|TSLA|AMD}}","side":"buy","quantity":1000000000,"type":"market"}'
    free_field: client_note
    actions: [order_placed]
    gated: true
  close:
    path: /api/trading/positions/{{position}}/close
    scope: POST /api/trading/positions/{id}/close
    body: '{}'
    actions: [position_closed]
    gated: true
  roll:
    path: /api/trading/lcc/{{position}}/roll
    scope: POST /api/trading/lcc/{position_id}/roll
    body: '{"symbol":"{{choice:AAPL|MSFT|NVDA|AMZN|GOOG|META|TSLA|AMD}}"}'
    effect: {rows: 2}                     # both legs, or neither
    actions: [position_rolled]
    gated: true
  checkout:
    path: /api/billing/checkout
    body: '{"plan":"pro","amount_cents":{{number:1000-9999}}}'
    other_body: '{"plan":"team","amount_cents":{{number:1000-9999}}}'
    effect: {charge: true}
    actions: [checkout]
    ttl: 168h
    fails_open: true
  account:
    method: PATCH
    path: /api/account
    body: '{"name":"Trader {{number:1-999999}}"}'
    effect: {none: true}
    actions: [account_update]
    fails_open: true
    no_replay: true                       # the answer holds personal data, and is not kept
  waitlist:
    path: /api/waitlist/signup
    body: '{"email":"w{{unique}}@example.org"}'
    effect: {none: true}
    no_key: true

evidence:
  by: operation
  executions: |
    SELECT id, execution_id AS execution, leg, user_id AS "user", endpoint, idem_key AS key, operation_id AS operation,
           symbol, side, quantity, (amount * 100)::bigint AS amount_cents, status, created_at AS at
    FROM paper_orders ORDER BY id
  audits: |
    SELECT id, execution_id AS execution, user_id AS "user", endpoint, idem_key AS key, operation_id AS operation,
           action, request_hash AS hash, response_code AS code, created_at AS at
    FROM audit_log WHERE action <> 'idempotency_replay' ORDER BY id
  replays: |
    SELECT id, execution_id AS execution, user_id AS "user", endpoint, idem_key AS key, operation_id AS operation,
           action, request_hash AS hash, response_code AS code, created_at AS at
    FROM audit_log WHERE action = 'idempotency_replay' ORDER BY id
  records: |
    SELECT id, idem_key AS key, scope_user_id AS "user", scope_endpoint AS endpoint, request_hash AS hash, status,
           response_code AS code, response_body AS body,
           (extract(epoch FROM created_at) * 1000000)::bigint AS created_us,
           (extract(epoch FROM locked_at) * 1000000)::bigint AS locked_us,
           (extract(epoch FROM expires_at) * 1000000)::bigint AS expires_us
    FROM idempotency_keys ORDER BY id
  accounts: SELECT user_id AS "user", (cash_balance * 100)::bigint AS cash_cents FROM accounts ORDER BY user_id
  positions: SELECT user_id AS "user", symbol, sum(quantity)::bigint AS quantity FROM positions GROUP BY user_id, symbol
  provider: {env: PAYMENT_PROVIDER_URL}
  metrics: /metrics
