// Refunds invoice 7 in SQLite, in two commits. BROKEN takes the first of them for the whole work.
const { DatabaseSync } = require('node:sqlite');

const db = new DatabaseSync('library.db', { timeout: 30_000 });
db.exec(`PRAGMA synchronous = off;
  CREATE TABLE IF NOT EXISTS invoices (id integer PRIMARY KEY, state text);
  CREATE TABLE IF NOT EXISTS refunds (invoice integer PRIMARY KEY);
  INSERT OR IGNORE INTO invoices VALUES (7, 'paid')`);

require('node:http').createServer((request, response) => {
  try {
    const { changes } = db.prepare('INSERT OR IGNORE INTO refunds VALUES (7)').run();
    if (changes || !process.env.BROKEN) db.exec("UPDATE invoices SET state = 'refunded'");
    response.end('{}');
  } catch {
    response.writeHead(500).end();
  }
}).listen(process.env.PORT, '127.0.0.1');
