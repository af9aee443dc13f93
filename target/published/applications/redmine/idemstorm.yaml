# Debian's Redmine. A user saves a change of an issue twice; lock_version must let only one of the two through.
version: 6
name: redmine
start:
  command: [ruby, ./serve.rb]
  env:
    RAILS_ENV: production
    RAILS_LOG_TO_STDOUT: "1"
schema: {command: [ruby, ./install.rb]}
auth: {X-Redmine-API-Key: "0123456789012345678901234567890123456789"}
key: {in: none}
setup:
  - for: run
    request: {path: /projects.json, body: {project: {name: Shop, identifier: shop}}}
  - request: {path: /issues.json, body: {issue: {project_id: shop, subject: "{{unique}}"}}}
    save: {issue: issue.id}
request:
  method: PUT
  path: /issues/{{issue}}.json
  body: {issue: {notes: "{{unique}}", done_ratio: 50, lock_version: 1}}
