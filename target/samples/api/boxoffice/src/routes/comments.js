const router = require('express').Router();
const { requireUser } = require('../auth');
const { pool, one } = require('../db');
const { notFound } = require('../errors');
const v = require('../validate');

router.get('/events/:id/comments', async (req, res) => {
  const sql = 'SELECT * FROM comments WHERE event_id = $1 ORDER BY id DESC LIMIT 100';
  res.json({ comments: (await pool.query(sql, [v.pathId(req)])).rows });
});

router.post('/events/:id/comments', requireUser, async (req, res) => {
  const comment = await one(
    pool,
    `INSERT INTO comments (event_id, author_id, body)
     SELECT id, $2, $3 FROM events WHERE id = $1 AND status = 'published' RETURNING *`,
    [v.pathId(req), req.user.id, v.text(req.body.body, 'body', 1, 2000)],
  );
  if (!comment) throw notFound('Event');
  res.status(201).json(comment);
});

router.delete('/comments/:id', requireUser, async (req, res) => {
  const sql = 'DELETE FROM comments WHERE id = $1 AND author_id = $2';
  const { rowCount } = await pool.query(sql, [v.pathId(req), req.user.id]);
  if (!rowCount) throw notFound('Comment');
  res.status(204).end();
});

module.exports = router;
