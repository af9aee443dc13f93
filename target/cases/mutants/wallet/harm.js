import { compare } from '../lib/lab.js';

const send = (lab, key, amount) => () => lab.post('/transfers', key, { from: 1, to: 2, amount });
const duplicates = (lab) => lab.lineUp('transfers', send(lab, 'a', 500), send(lab, 'a', 500));
const rivals = (lab) => lab.lineUp('transfers', send(lab, 'a', 60000), send(lab, 'b', 60000));

const fault = (atCommit) => async (lab) => {
  await lab.failOnce('UPDATE ON accounts', atCommit);
  await lab.retry(send(lab, 'a', 500));
};

async function reusedKey(lab) {
  let confirmed = 0;
  for (const amount of [500, 700]) {
    if ((await send(lab, 'a', amount)()) === 201) {
      confirmed += amount;
    }
  }
  return { confirmed };
}

await compare(import.meta.url, {
  setup: (lab) => lab.start(),
  async facts(lab) {
    await lab.quiet(100);
    return lab.row(`SELECT a.balance AS sender, b.balance AS receiver FROM accounts a, accounts b
      WHERE a.id = 1 AND b.id = 2`);
  },
  cases: [
    ['unique-index', duplicates, [99500, 500], [99000, 1000]],
    ['row-lock', rivals, [40000, 60000], [-20000, 120000]],
    ['transaction', fault(false), [99500, 500], [100000, 0]],
    ['answer-after-commit', fault(true), [99500, 500], [100000, 0]],
    ['request-comparison', reusedKey, [99500, 500, 500], [99500, 500, 1200]],
  ],
});
