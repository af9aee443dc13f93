require('reflect-metadata')
const { Reflector } = require('@nestjs/core')
const { ExecutionContextHost } = require('@nestjs/core/helpers/execution-context-host')
const { Pool } = require('pg')

const { ThrottlerGuard } = require('throttler-' + process.env.VERSION)
const { ThrottlerStorageRedisService } = require('nestjs-throttler-storage-redis-' + process.env.VERSION)

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
const storage = new ThrottlerStorageRedisService(process.env.REDIS_URL)
const guard = new ThrottlerGuard({ ttl: 60, limit: 1 }, storage, new Reflector())

// One order a minute, for each client. The key is the client's address.
exports.execute = async (key) => {
  class Orders { place() {} }
  await guard.canActivate(new ExecutionContextHost([{ ip: key, headers: {} }, { header() {} }], Orders, Orders.prototype.place))
  await pool.query('INSERT INTO executions (key) VALUES ($1)', [key])
}

exports.refusal = (error) => error.status === 429 && 'too_many_requests'
