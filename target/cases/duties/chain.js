// node chain.js [pack|ship]: the job of one worker queues that of another. BROKEN ignores an error of the second.
const { Queue, Worker } = require('bullmq');
const { Pool } = require('pg');

const ignore = () => {};
const connection = { url: process.env.QUEUE_URL, maxRetriesPerRequest: null };
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));

function queueOf(name) {
  const queue = new Queue(name, { connection }).on('error', ignore);
  return (token) => queue.add(name, token, { jobId: `job-${token}`, attempts: 5 });
}

const role = process.argv[2];
if (role === 'pack') {
  const ship = queueOf('ship');
  new Worker(role, async ({ data }) => {
    await pool.query('UPDATE orders SET packed = true WHERE token = $1', [data]);
    await ship(data);
  }, { connection }).on('error', ignore);
} else if (role === 'ship') {
  const ship = ({ data }) => pool.query('INSERT INTO passes (token) VALUES ($1) ON CONFLICT DO NOTHING', [data]);
  new Worker(role, (job) => (process.env.BROKEN ? ship(job).catch(ignore) : ship(job)).then(ignore), { connection }).on('error', ignore);
} else {
  const pack = queueOf('pack');
  require('node:http').createServer((request, response) => {
    const key = request.headers['idempotency-key'];
    if (request.url !== '/orders' || !key) return response.writeHead(400).end();
    return pool.query('INSERT INTO orders (token) VALUES ($1) ON CONFLICT DO NOTHING', [key]).then(() => pack(key))
      .then(() => response.end('{}'), () => response.writeHead(500).end());
  }).listen(process.env.PORT, '127.0.0.1');
}
