# Debian's Tryton. A unique index on the code of a party refuses a second one.
version: 6
start: {command: [trytond, -c, trytond.conf, -d, erp], port: 8000, downloads: false, env: {TRYTONPASSFILE: password}}
schema: {command: [trytond-admin, -c, trytond.conf, -d, erp, -u, party, --activate-dependencies, --email, admin@example.com]}
auth: {Authorization: Basic YWRtaW46ZXhhbXBsZS1hZG1pbi1wYXNzd29yZA==}
key: {in: none}
request:
  path: /erp/
  body: {id: 1, method: model.party.party.create, params: [[{name: Ann, code: "{{unique}}", addresses: [[create, [{city: Ghent}]]]}], {}]}
answers:   # Tryton answers errors with status 200
  refusal: [{status: 200, json: {error.0: UserError}}]
  try_again: [{json: {error.0: "*"}}]
