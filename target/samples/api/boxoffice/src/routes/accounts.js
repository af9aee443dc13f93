const router = require('express').Router();
const { hashPassword, verifyPassword, createSession, requireUser } = require('../auth');
const { pool, one, transaction } = require('../db');
const { HttpError } = require('../errors');
const v = require('../validate');

router.post('/auth/signup', async (req, res) => {
  const email = v.email(req.body.email);
  const name = v.text(req.body.name, 'name');
  const passwordHash = await hashPassword(v.text(req.body.password, 'password', 8));

  const result = await transaction(async (db) => {
    const user = await one(
      db,
      `INSERT INTO users (email, name, password_hash) VALUES ($1, $2, $3)
       ON CONFLICT (email) DO NOTHING RETURNING id, email, name`,
      [email, name, passwordHash],
    );
    if (!user) throw new HttpError(409, 'email_taken', 'An account with this email already exists');
    await db.query('INSERT INTO wallets (user_id) VALUES ($1)', [user.id]);
    return { user, token: await createSession(db, user.id) };
  });
  res.status(201).json(result);
});

router.post('/auth/login', async (req, res) => {
  const password = v.text(req.body.password, 'password');
  const user = await one(pool, 'SELECT id, password_hash FROM users WHERE email = $1', [v.email(req.body.email)]);
  if (!user || !(await verifyPassword(password, user.password_hash))) {
    throw new HttpError(401, 'bad_credentials', 'Wrong email or password');
  }
  res.json({ token: await createSession(pool, user.id) });
});

router.delete('/auth/session', requireUser, async (req, res) => {
  await pool.query('DELETE FROM sessions WHERE token_hash = $1', [req.tokenHash]);
  res.status(204).end();
});

router.get('/me', requireUser, (req, res) => res.json(req.user));

router.patch('/me', requireUser, async (req, res) => {
  const name = v.text(req.body.name, 'name');
  res.json(await one(pool, 'UPDATE users SET name = $2 WHERE id = $1 RETURNING id, email, name', [req.user.id, name]));
});

module.exports = router;
