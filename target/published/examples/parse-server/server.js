// Parse Server on PostgreSQL with its own protection against duplicate requests: the option idempotencyOptions.
const express = require('express')
const { ParseServer } = require('parse-server')

const order = {
  className: 'Order',
  fields: { item: { type: 'String' }, reference: { type: 'String' } },
  classLevelPermissions: { create: { '*': true } },
}

async function main() {
  const parse = new ParseServer({
    appId: 'shop',
    masterKey: 'disposable',
    databaseURI: process.env.DATABASE_URL,
    serverURL: `http://127.0.0.1:${process.env.PORT}/parse`,
    idempotencyOptions: { paths: ['classes/Order'], ttl: 300 },
    schema: { definitions: [order] },
    silent: true,
  })
  await parse.start()
  const app = express()
  app.use('/parse', parse.app)
  app.listen(Number(process.env.PORT), '127.0.0.1')
}

main().catch((err) => {
  console.error(err)
  process.exit(1)
})
