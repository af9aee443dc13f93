import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { compare } from '../lib/lab.js';

const charges = new Map();
let hangUp = false;
const provider = createServer((req, res) => {
  const key = req.headers['idempotency-key'] ?? randomUUID();
  if (!charges.has(key)) {
    charges.set(key, { id: `pi_${charges.size}`, status: 'succeeded' });
  }
  if (hangUp) {
    res.destroy();
  } else {
    res.end(JSON.stringify(charges.get(key)));
  }
});
await once(provider.listen(0, '127.0.0.1'), 'listening');

const send = (lab) => () => lab.post('/topups', 'a', { sim: 1, amount: 900, payment_method: 'pm_card_visa' });
const duplicates = (lab) => lab.lineUp('topups', send(lab), send(lab));

async function killAfterCharge(lab) {
  await lab.hold('LOCK TABLE sims IN SHARE MODE');
  const first = send(lab)();
  await lab.blocked(1);
  await lab.kill();
  await first;
  await lab.release();
  await lab.start();
  await lab.retry(send(lab));
}

async function loseAnswers(lab) {
  hangUp = true;
  await send(lab)();
  hangUp = false;
  await lab.retry(send(lab));
}

await compare(import.meta.url, {
  setup(lab) {
    charges.clear();
    lab.env.STRIPE_URL = `http://127.0.0.1:${provider.address().port}`;
    lab.env.STRIPE_SECRET_KEY = 'sk_test_madeup';
    return lab.start();
  },
  facts: async (lab) => ({ charges: charges.size, ...(await lab.row('SELECT credit FROM sims')) }),
  cases: [
    ['unique-index', duplicates, [1, 900], [2, 1800]],
    ['provider-key', killAfterCharge, [1, 900], [2, 900]],
    ['commit-before-call', killAfterCharge, [1, 900], [2, 900]],
    ['conditional-update', (lab) => lab.lineUp('sims', send(lab), send(lab)), [1, 900], [1, 1800]],
    ['transaction', killAfterCharge, [1, 900], [1, 0]],
    ['decline-check', loseAnswers, [1, 900], [1, 0]],
  ],
});
provider.close();
