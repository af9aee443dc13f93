const { AsyncLocalStorage } = require('async_hooks')
const migrate = require('node-pg-migrate-' + process.env.VERSION).default

exports.key = new AsyncLocalStorage()

// Each key is a new application: it has a table of migrations of its own, and one migration.
exports.execute = (key) => exports.key.run(key, () => migrate({
  databaseUrl: process.env.DATABASE_URL,
  migrationsTable: 'migrations_' + key,
  dir: 'migrations',
  direction: 'up',
  logger: { info() {}, warn() {}, error() {} },
}))

exports.refusal = (error) => error.message === 'Another migration is already running' && 'in_progress'
