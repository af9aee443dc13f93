# Races that were published in issues of real packages: each version that has one, and a version or a way of use that has none.
#
#   make races
about: |
  # Known races of published libraries

  Each of these races was reported in public. Idemstorm runs the real package in a small server ([target/published/races](../../../target/published/races)), and explores two identical requests in every order
  of their statements. Idemstorm must find this race in the broken version, and no violation in the fixed one. [Analyses](README.md) explain some of them.

  - *Schedules* and *time* end at the first violation, or with the whole search if there is none. The time to start the servers is not included.
  - Each run starts its own servers. `make races` does four runs at a time, so a single run is faster than the table says.
  - *Luck* is how often two plain concurrent requests show the same fault, without the explorer.
  - The race of knex is not fixed. It does not occur if one process creates the tables beforehand: `knex-3.3.0-prepared` does so.

services:
  - {name: better-auth-1.6.10, target: better-auth/better-auth.yaml, env: {VERSION: 1.6.10}, explore: true, expect: at-most-once, because: "better-auth/better-auth#9572: two requests read the token of a magic link before either has used it up, and both get a session"}
  - {name: better-auth-1.6.11, target: better-auth/better-auth.yaml, env: {VERSION: 1.6.11}, explore: true}

  - {name: knex-0.95.11, target: knex/knex.yaml, env: {VERSION: 0.95.11}, explore: true, expect: recovers, because: "knex/knex#4694: two processes find no lock row, and both insert one. With two rows nobody can take the lock, so no migration ever runs again"}
  - {name: knex-0.95.12, target: knex/knex.yaml, env: {VERSION: 0.95.12}, explore: true, expect: recovers, because: "knex/knex#3538: INSERT … SELECT … WHERE NOT EXISTS does not see the row that another process has inserted and not committed yet"}
  - {name: knex-3.3.0, target: knex/knex.yaml, env: {VERSION: 3.3.0}, explore: true, expect: recovers, because: "knex/knex#3538: it looks for the lock row, and then inserts it. The issue is open"}
  - {name: knex-3.3.0-prepared, target: knex/prepared.yaml, env: {VERSION: 3.3.0}, explore: true}

  - {name: kysely-0.29.2, target: kysely/kysely.yaml, env: {VERSION: 0.29.2}, explore: true, expect: at-most-once, because: "kysely-org/kysely#1894: the lock ends with its transaction. With disableTransactions, each statement is a transaction, so the lock ends immediately. Both processes run the migration"}
  - {name: kysely-0.29.3, target: kysely/kysely.yaml, env: {VERSION: 0.29.3}, explore: true}

  - {name: nestjs-throttler-0.1.20, target: nestjs-throttler/nestjs-throttler.yaml, env: {VERSION: 0.1.20}, explore: true, expect: at-most-once, because: "kkoomen/nestjs-throttler-storage-redis#1064: requests are counted before they are recorded, so that all those at one moment pass the limit"}
  - {name: nestjs-throttler-0.3.0, target: nestjs-throttler/nestjs-throttler.yaml, env: {VERSION: 0.3.0}, explore: true}

  - {name: node-pg-migrate-5.10.0, target: node-pg-migrate/node-pg-migrate.yaml, env: {VERSION: 5.10.0}, explore: true, expect: someone-succeeds, because: "salsita/node-pg-migrate#821: the table of migrations is created before the lock is taken, so the second process fails"}
  - {name: node-pg-migrate-6.0.0, target: node-pg-migrate/node-pg-migrate.yaml, env: {VERSION: 6.0.0}, explore: true}

  - {name: postgres-migrations-3.0.2, target: postgres-migrations/postgres-migrations.yaml, env: {VERSION: 3.0.2}, explore: true, expect: someone-succeeds, because: "ThomWright/postgres-migrations#23: there is no lock, so two processes start the same migration, and the second one fails"}
  - {name: postgres-migrations-4.0.0, target: postgres-migrations/postgres-migrations.yaml, env: {VERSION: 4.0.0}, explore: true}

  - {name: sequelize-6.7.0, target: sequelize/sequelize.yaml, env: {VERSION: 6.7.0}, explore: true, expect: someone-succeeds, because: "sequelize/sequelize#13482: in a transaction, findCreateFind cannot look again after a unique violation, because PostgreSQL refuses every further statement"}
  - {name: sequelize-6.8.0, target: sequelize/sequelize.yaml, env: {VERSION: 6.8.0}, explore: true}

  - {name: casbin-gorm-adapter-3.26.0, target: casbin-add/casbin-add.yaml, env: {VERSION: broken}, explore: true, expect: someone-succeeds, because: "casbin/gorm-adapter#242: two instances add the same rule. Both find it missing, and the second one fails with a unique violation"}
  - {name: casbin-gorm-adapter-3.27.0, target: casbin-add/casbin-add.yaml, env: {VERSION: fixed}, explore: true}

  - {name: casbin-gorm-adapter-3.15.0, target: casbin-save/casbin-save.yaml, env: {VERSION: broken}, explore: true, expect: always, because: "casbin/gorm-adapter#207: SavePolicy empties the table and fills it again without a transaction. A process that loads the rules in between gets none, and saves that"}
  - {name: casbin-gorm-adapter-3.17.0, target: casbin-save/casbin-save.yaml, env: {VERSION: fixed}, explore: true}

  - {name: golang-migrate-4.1.0, target: golang-migrate/golang-migrate.yaml, env: {VERSION: broken}, explore: true, expect: someone-succeeds, because: "golang-migrate/migrate#55: the table of versions is created before the lock is taken, so the second process fails"}
  - {name: golang-migrate-4.2.4, target: golang-migrate/golang-migrate.yaml, env: {VERSION: fixed}, explore: true}

  - {name: gorm-1.24.5, target: gorm-save/gorm-save.yaml, env: {VERSION: broken}, explore: true, expect: someone-succeeds, because: "go-gorm/gorm#6139: Save updates a row, and inserts it if there was none. If two requests find no row, both insert one, and the second insert fails"}
  - {name: gorm-1.25.0, target: gorm-save/gorm-save.yaml, env: {VERSION: fixed}, explore: true}

  - {name: river-0.47.0, target: river-cancel/river-cancel.yaml, env: {VERSION: broken}, explore: true, expect: executed-not-refused, because: "riverqueue/river#1409: of two that cancel a job at the same time, the second one is told that the job is still available"}
  - {name: river-0.48.0, target: river-cancel/river-cancel.yaml, env: {VERSION: fixed}, explore: true}

  - {name: watermill-sql-1.1.1, target: watermill-twice/watermill-twice.yaml, env: {VERSION: broken}, explore: true, expect: at-most-once, because: "ThreeDotsLabs/watermill-sql#8: two consumers of one group read the same offset, and both process the message"}
  - {name: watermill-sql-1.2.0, target: watermill-twice/watermill-twice.yaml, env: {VERSION: fixed}, explore: true}
