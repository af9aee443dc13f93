const crypto = require('node:crypto');
const { promisify } = require('node:util');
const { pool, one } = require('./db');
const { HttpError } = require('./errors');

const scrypt = promisify(crypto.scrypt);
const sha256 = (value) => crypto.createHash('sha256').update(value).digest('hex');

async function hashPassword(password) {
  const salt = crypto.randomBytes(16).toString('hex');
  return `${salt}:${(await scrypt(password, salt, 32)).toString('hex')}`;
}

async function verifyPassword(password, stored) {
  const [salt, hash] = stored.split(':');
  return crypto.timingSafeEqual(await scrypt(password, salt, 32), Buffer.from(hash, 'hex'));
}

async function createSession(db, userId) {
  const token = crypto.randomBytes(24).toString('hex');
  await db.query('INSERT INTO sessions (token_hash, user_id) VALUES ($1, $2)', [sha256(token), userId]);
  return token;
}

async function requireUser(req, res, next) {
  const match = /^Bearer (\S+)$/i.exec(req.get('Authorization') || '');
  if (match) {
    req.tokenHash = sha256(match[1]);
    req.user = await one(
      pool,
      `SELECT u.id, u.email, u.name FROM sessions s JOIN users u ON u.id = s.user_id
       WHERE s.token_hash = $1 AND s.expires_at > now()`,
      [req.tokenHash],
    );
  }
  if (!req.user) throw new HttpError(401, 'unauthorized', 'A valid bearer token is required');
  next();
}

module.exports = { sha256, hashPassword, verifyPassword, createSession, requireUser };
