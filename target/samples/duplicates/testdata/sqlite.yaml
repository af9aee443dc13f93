version: 6
start: {command: [python3, sqlite.py]}
stores: {DATABASE: sqlite}
request: {path: /orders, body: {item: book}}
