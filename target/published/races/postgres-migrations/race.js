// Both versions ask for pg 7, which hangs in current Node.js. package.json gives them pg 8.
const { Pool } = require('pg')
const { migrate } = require('postgres-migrations-' + process.env.VERSION)

const { PGHOST: host, PGPORT: port, PGDATABASE: database, PGUSER: user, PGPASSWORD: password } = process.env
const pool = new Pool()

// The migration reads the key from the name of its connection.
exports.execute = (key) => migrate({ host, port: Number(port), database, user, password, application_name: key }, 'migrations')

// Each key is a new release, whose one migration has not run yet.
exports.prepare = async () => {
  await exports.execute('earlier release')
  await pool.query('DELETE FROM migrations WHERE id = 1')
}
