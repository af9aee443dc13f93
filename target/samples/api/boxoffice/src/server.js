const app = require('./app');
const { host, port } = require('./config');
const { pool } = require('./db');

const server = app.listen(port, host, (err) => {
  if (err) throw err;
  console.log(`Listening on http://${host}:${port}`);
});

for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => server.close(() => pool.end()));
}
