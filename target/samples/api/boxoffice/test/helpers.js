const { randomUUID } = require('node:crypto');
const { before, beforeEach, after } = require('node:test');
const request = require('supertest');
const { migrate } = require('../scripts/migrate');
const app = require('../src/app');
const { hashPassword, sha256 } = require('../src/auth');
const { pool, one } = require('../src/db');

const PASSWORD = 'correct horse battery';
const passwordHash = hashPassword(PASSWORD);

function useDatabase() {
  before(() => migrate());
  beforeEach(() => pool.query(
    `TRUNCATE users, sessions, wallets, ledger_entries, transfers, withdrawals, events, tickets, comments,
       idempotency_keys, webhook_events RESTART IDENTITY CASCADE`,
  ));
  after(() => pool.end());
}

async function insertUser(name, balance = 0) {
  const user = await one(
    pool,
    'INSERT INTO users (email, name, password_hash) VALUES ($1, $2, $3) RETURNING id, email, name',
    [`${name.toLowerCase()}@example.com`, name, await passwordHash],
  );
  const token = randomUUID();
  await pool.query('INSERT INTO wallets (user_id, balance_cents) VALUES ($1, $2)', [user.id, balance]);
  await pool.query('INSERT INTO sessions (token_hash, user_id) VALUES ($1, $2)', [sha256(token), user.id]);
  return { ...user, auth: { Authorization: `Bearer ${token}` } };
}

function insertEvent(organizer, { price = 2500, capacity = 50, status = 'published' } = {}) {
  return one(
    pool,
    `INSERT INTO events (organizer_id, title, starts_at, price_cents, capacity, status)
     VALUES ($1, 'Jazz night', now() + interval '14 days', $2, $3, $4) RETURNING *`,
    [organizer.id, price, capacity, status],
  );
}

async function insertTicket(event, owner) {
  await pool.query('UPDATE events SET tickets_sold = tickets_sold + 1 WHERE id = $1', [event.id]);
  return one(
    pool,
    'INSERT INTO tickets (event_id, owner_id, attendee_name, price_cents) VALUES ($1, $2, $3, $4) RETURNING *',
    [event.id, owner.id, owner.name, event.price_cents],
  );
}

const api = () => request(app);
const newKey = () => ({ 'Idempotency-Key': randomUUID() });
const balance = async (user) => (await api().get('/wallet').set(user.auth).expect(200)).body.balance_cents;

module.exports = { PASSWORD, useDatabase, insertUser, insertEvent, insertTicket, api, newKey, balance };
