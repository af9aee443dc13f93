# Parse Server with its option idempotencyOptions. It refuses a request whose X-Parse-Request-Id it has seen.
version: 6
start: {command: [node_modules/.bin/parse-server, config.json], port: 1337, downloads: false}
stores: {"localhost:27017": mongodb}
key: {header: X-Parse-Request-Id}
request:
  path: /parse/classes/GameScore
  headers: {X-Parse-Application-Id: shop}
  body: {score: 1337, playerName: Ann}
contract: {replay: {does: refuses, status: [400]}}
not_compared: ["file logs/**", _SCHEMA]   # a server that starts notes the indexes in _SCHEMA
accept:
  - {routes: ["POST /parse/classes/GameScore"], harms: ["lost GameScore"], found_by: crash-points, thorough: true, reason: "it saves the id before the work; see target/published/examples/README.md"}
