import { execFileSync } from 'node:child_process';
import { compare, until } from '../lib/lab.js';

const url = process.env.HARM_REDIS;
const redis = (...args) => execFileSync('redis-cli', ['-u', url, ...args], { encoding: 'utf8' }).trim();
const send = (lab) => () => lab.post('/orders', 'a', { sku: 'lamp', quantity: 2 });

async function start(lab) {
  await Promise.all([lab.start(), lab.start('worker.js')]);
}

const fault = (event) => async (lab) => {
  await lab.failOnce(event);
  await lab.retry(send(lab));
};

async function killBeforeEnqueue(lab) {
  redis('CLIENT', 'PAUSE', '60000', 'WRITE');
  const first = send(lab)();
  await until('the order', () => lab.row('SELECT 1 FROM orders'));
  // A relay that waits for Redis stops polling.
  if (await lab.row('SELECT 1 FROM outbox')) {
    await lab.quiet(1000);
  }
  await lab.kill();
  await first;
  redis('CLIENT', 'KILL', 'TYPE', 'normal');
  redis('CLIENT', 'UNPAUSE');
  await start(lab);
  await lab.retry(send(lab));
}

async function expireLease(lab) {
  await lab.lineUp('shipments', send(lab), async () => {
    const { id } = await lab.row('SELECT id FROM orders');
    redis('PEXPIRE', `bull:shipping:${id}:lock`, '1');
    await lab.start('worker.js');
  });
}

await compare(import.meta.url, {
  setup(lab) {
    redis('FLUSHALL');
    lab.env.REDIS_URL = url;
    lab.env.STALLED_INTERVAL_MS = '300';
    return start(lab);
  },
  async facts(lab) {
    await until('an empty outbox', async () => !(await lab.row('SELECT 1 FROM outbox')));
    const lists = ['wait', 'active', 'delayed'].map((state) => `bull:shipping:${state}`);
    await until('an empty queue', () => redis('EXISTS', ...lists) === '0');
    await lab.quiet(100);
    return lab.row(`SELECT (SELECT count(*) FROM orders) AS orders, (SELECT count(*) FROM shipments) AS shipments,
      available FROM stock`);
  },
  cases: [
    ['outbox', killBeforeEnqueue, [1, 1, 998], [1, 0, 1000]],
    ['order-transaction', fault('INSERT ON outbox'), [1, 1, 998], [1, 0, 1000]],
    ['enqueue-before-delete', killBeforeEnqueue, [1, 1, 998], [1, 0, 1000]],
    ['job-check', expireLease, [1, 1, 998], [1, 2, 996]],
    ['job-row-lock', expireLease, [1, 1, 998], [1, 2, 996]],
    ['job-transaction', fault('UPDATE ON orders'), [1, 1, 998], [1, 2, 996]],
  ],
});
