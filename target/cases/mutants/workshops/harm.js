import { execFileSync } from 'node:child_process';
import { compare } from '../lib/lab.js';

const book = (lab, key) => () => lab.post('/workshops/1/bookings', key, { member: 1 });
const act = (lab, action) => () => lab.post(`/bookings/1/${action}`);

async function lastSeat(lab) {
  await lab.retry(book(lab, 'a'));
  await lab.lineUp('bookings', book(lab, 'b'), book(lab, 'c'));
}

async function failBooking(lab) {
  await lab.failOnce('UPDATE ON members');
  await lab.retry(book(lab, 'a'));
}

async function failCancel(lab) {
  await lab.retry(book(lab, 'a'));
  await lab.failOnce('UPDATE ON members');
  await lab.retry(act(lab, 'cancel'));
}

const cancelAnd = (action) => async (lab) => {
  await lab.retry(book(lab, 'a'));
  await lab.lineUp('members', act(lab, 'cancel'), act(lab, action));
};

await compare(import.meta.url, {
  async setup(lab) {
    await lab.start();
    await lab.post('/workshops', 'w', { price: 4000, seats: 2 });
  },
  async facts(lab) {
    const facts = await lab.row(`SELECT seats_left, owed, (SELECT count(*) FROM tutor_payouts) AS payouts
      FROM workshops, members WHERE members.id = 1`);
    // The service's own test must pass for each mutant too.
    execFileSync(process.execPath, ['test.js'], { cwd: lab.folder, env: { PORT: lab.port }, timeout: 30000 });
    return facts;
  },
  cases: [
    ['unique-index', (lab) => lab.lineUp('bookings', book(lab, 'a'), book(lab, 'a')), [1, 4000, 0], [0, 8000, 0]],
    ['seat-condition', lastSeat, [0, 8000, 0], [-1, 12000, 0]],
    ['booking-transaction', failBooking, [1, 4000, 0], [1, 0, 0]],
    ['cancel-row-lock', cancelAnd('cancel'), [2, 0, 0], [3, -4000, 0]],
    ['cancel-transaction', failCancel, [2, 0, 0], [2, 4000, 0]],
    ['attend-condition', cancelAnd('attend'), [2, 0, 0], [2, 0, 1]],
  ],
});
