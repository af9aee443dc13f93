const { Pool } = require('pg')

const name = 'better-auth-' + process.env.VERSION
const pool = new Pool({ connectionString: process.env.DATABASE_URL })
const auth = Promise.all([import(name), import(name + '/plugins')]).then(([{ betterAuth }, { magicLink }]) => betterAuth({
  baseURL: 'http://localhost',
  secret: 'for tests only, and long enough for them',
  database: pool,
  plugins: [magicLink({ sendMagicLink() {}, generateToken: (email) => email.split('@')[0] })],
}))

exports.ready = auth

// The user has an account, and asks for a link by mail. The key is the link's token.
exports.prepare = async (key) => {
  const email = key + '@example.com'
  await pool.query(`INSERT INTO "user" (id, name, email, "emailVerified") VALUES ($1, 'Ann', $2, true)`, [key, email])
  await (await auth).api.signInMagicLink({ body: { email }, headers: {} })
}

// The link is opened.
exports.execute = async (key) => (await auth).api.magicLinkVerify({ query: { token: key }, headers: {} })

exports.refusal = (error) => /error=(INVALID_TOKEN|ATTEMPTS_EXCEEDED)/.test(error.headers?.get?.('location')) && 'link_was_used'
