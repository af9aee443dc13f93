// A payout that the wallet covers only once. With BUG=unlocked, two payouts can overdraw it.
import { Body, Controller, Headers, HttpException, Module, Post } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { Pool } from 'pg'

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', console.error).on('connect', (client) => client.on('error', () => {}))
const lock = process.env.BUG === 'unlocked' ? '' : ' FOR UPDATE'

async function pay(db, key: string, cents: number): Promise<[number, object]> {
  const claim = await db.query('INSERT INTO payouts (key, cents) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id', [key, cents])
  if (!claim.rowCount) {
    const { rows: [first] } = await db.query('SELECT id, cents FROM payouts WHERE key = $1', [key])
    return first.cents === cents ? [201, { id: first.id }] : [422, { error: 'key reused' }]
  }
  const { rows: [wallet] } = await db.query('SELECT cents FROM wallets WHERE id = 1' + lock)
  if (wallet.cents < cents) return [402, { error: 'insufficient funds' }]
  await db.query('UPDATE wallets SET cents = cents - $1 WHERE id = 1', [cents])
  return [201, claim.rows[0]]
}

async function payInTransaction(key: string, cents: number): Promise<[number, object]> {
  let db
  try {
    db = await pool.connect()
    await db.query('BEGIN')
    const answer = await pay(db, key, cents)
    await db.query(answer[0] === 201 ? 'COMMIT' : 'ROLLBACK')
    db.release()
    return answer
  } catch {
    db?.release(true)
    return [503, { error: 'try again' }]
  }
}

@Controller('payouts')
class Payouts {
  @Post()
  async create(@Headers('idempotency-key') key: string, @Body('cents') cents: number) {
    const [status, body] = await payInTransaction(key, cents)
    if (status !== 201) throw new HttpException(body, status)
    return body
  }
}

@Module({ controllers: [Payouts] })
class App {}

NestFactory.create(App).then((app) => app.listen(process.env.PORT ?? 3000, '127.0.0.1'))
