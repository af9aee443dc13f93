# More fields: idemstorm help target-file. Try it out: idemstorm target check FILE
# Check request.body: no field of it takes {{unique}}, so that evidence has to name the key
version: 6
name: orders
start:
  command: [node, server.js]   # gets the URL of a temporary database in DATABASE_URL, and a port in PORT
# schema: {file: schema.sql}   # creates the tables, if the service does not
request:
  method: POST
  path: /orders
  body: '{"item": "text"}'   # {{unique}}, {{number:1-9}} and {{choice:a|b}} are generated for each key
# other_body: ''    # a different request; it is sent under a used key
# refused_body: ''  # a request that the service refuses with 4xx
# auth: {Authorization: Bearer TOKEN}
contract:
  profile: ietf   # adr0138, ietf or stripe, see idemstorm help profiles
# Idemstorm captures what requests change. For data that it cannot capture, see idemstorm help effects.
