const express = require('express');
const { pool } = require('./db');
const { errorHandler, notFound } = require('./errors');

const app = express();
app.disable('x-powered-by');

// Webhooks come before the JSON parser because their signature covers the raw body.
app.use(require('./routes/webhooks'));

app.use(express.json());
app.use((req, res, next) => {
  req.body ??= {};
  next();
});

app.get('/health', async (req, res) => {
  await pool.query('SELECT 1');
  res.json({ status: 'ok' });
});

app.use(require('./routes/accounts'));
app.use(require('./routes/wallet'));
app.use(require('./routes/events'));
app.use(require('./routes/tickets'));
app.use(require('./routes/comments'));

app.use((req, res, next) => next(notFound('Route')));
app.use(errorHandler);

module.exports = app;
