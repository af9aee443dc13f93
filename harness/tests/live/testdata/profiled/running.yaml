name: running
url: [URL]
database: {url: "DATABASE", listen: "LISTEN", disposable: true}
request:
  path: /orders
  body: '{"item": "book", "reference": "{{unique}}"}'
auth: {Authorization: Bearer ann}
contract: {profile: stripe}
evidence:
  http: {path: /executions, list: data.orders, token: reference, id: id}
