# Directus. A client chooses the id of a new dashboard, and sends it twice. Its panels, activities and revisions must exist once.
version: 6
name: directus
start:
  command: [node, node_modules/@directus/api/dist/cli/run.js, start]   # the program directus also looks for updates
  ready: /server/ping
  env:
    HOST: 127.0.0.1
    NODE_COMPILE_CACHE: node_modules/.cache   # saves seconds of each start
    TELEMETRY: "false"
    SERVE_APP: "false"
    DB_CLIENT: pg
    DB_CONNECTION_STRING: "{{database_url}}"
    SECRET: "{{secret}}"
    STORAGE_LOCAL_ROOT: "{{data_dir}}"
    EXTENSIONS_PATH: "{{data_dir}}"
    ADMIN_EMAIL: admin@example.com
    ADMIN_PASSWORD: example-password
    ADMIN_TOKEN: example-token
schema: {command: [node, node_modules/@directus/api/dist/cli/run.js, bootstrap]}
auth: {Authorization: Bearer example-token}
key: {in: body, name: id}
request:
  path: /dashboards
  body:
    name: "{{unique}}"
    panels:
      - {type: label, position_x: 1, position_y: 1, width: 4, height: 4}
      - {type: label, position_x: 5, position_y: 1, width: 4, height: 4}
answers:
  success:   # a client knows from this error that its dashboard exists
    - {status: 400, json: {errors.0.extensions.code: RECORD_NOT_UNIQUE}}
