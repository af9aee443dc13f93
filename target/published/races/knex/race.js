const knex = require('knex-' + process.env.VERSION)({ client: 'pg', connection: process.env.DATABASE_URL })

// Each key is an application with migration tables of its own, and one migration.
const options = (key) => ({
  tableName: 'migrations_' + key,
  migrationSource: {
    getMigrations: async () => ['first'],
    getMigrationName: (name) => name,
    getMigration: async () => ({ up: (db) => db('executions').insert({ key }), down: async () => {} }),
  },
})

exports.prepare = (key) => knex.migrate.list(options(key))
exports.execute = (key) => knex.migrate.latest(options(key))

// Another process creates the tables, or holds the lock. The process ends then, and its supervisor starts it again.
exports.refusal = (error) => (['42P07', '23505'].includes(error.code) || error.name === 'MigrationLocked') && 'in_progress'
