# More fields: idemstorm help api
version: 6
start:
  command: [node, server.js]   # gets PORT and DATABASE_URL by default
  downloads: false
  env:
    CLAIM: check
schema:
  file: schema.sql
listen: true   # each test plays your saved clicks; --listen takes new ones
