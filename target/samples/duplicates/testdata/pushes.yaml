version: 6
start: {command: [node, pushes.js]}
stores: {BROKER: {command: [node, pushes.js, "{{port}}"]}}
request: {path: /orders, body: {item: book}}
not_compared: [BROKER]
