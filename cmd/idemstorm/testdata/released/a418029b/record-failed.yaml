# More fields: idemstorm help api
version: 5
start:
  command: [node, server.js]   # gets PORT and DATABASE_URL
  downloads: false
  env:
    CLAIM: check
schema:
  file: schema.sql
record: 'sh calls.sh'   # runs anew in each test
