const { Pool } = require('pg')

const name = 'kysely-' + process.env.VERSION
const packages = Promise.all([import(name), import(name + '/migration')])
const database = packages.then(([{ Kysely, PostgresDialect }]) => new Kysely({
  dialect: new PostgresDialect({ pool: new Pool({ connectionString: process.env.DATABASE_URL }) }),
}))

exports.ready = packages

// Each key is an application with migration tables of its own. The migration runs without a transaction, as CREATE INDEX CONCURRENTLY must.
const migrate = async (key, migrations) => {
  const [, { Migrator }] = await packages
  const { error } = await new Migrator({
    db: await database,
    migrationTableName: 'migrations_' + key,
    migrationLockTableName: 'lock_' + key,
    disableTransactions: true,
    provider: { getMigrations: async () => migrations },
  }).migrateToLatest()
  if (error) throw error
}

exports.prepare = (key) => migrate(key, {})
exports.execute = (key) => migrate(key, { first: { up: (db) => db.insertInto('executions').values({ key }).execute() } })
