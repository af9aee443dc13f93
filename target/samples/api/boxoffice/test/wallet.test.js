const assert = require('node:assert/strict');
const { createHmac } = require('node:crypto');
const { describe, it } = require('node:test');
const { webhookSecret } = require('../src/config');
const { useDatabase, insertUser, api, newKey, balance } = require('./helpers');

const IBAN = 'DE89370400440532013000';

function deliverPayment(user, amount, secret = webhookSecret) {
  const data = { user_id: user.id, amount_cents: amount };
  const body = JSON.stringify({ id: 'evt_1001', type: 'payment.succeeded', data });
  const signature = `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
  return api().post('/webhooks/payments').type('json').set('X-Signature', signature).send(body);
}

describe('wallet', () => {
  useDatabase();

  it('is topped up by a payment webhook', async () => {
    const ada = await insertUser('Ada');
    await deliverPayment(ada, 5000).expect(200);
    assert.equal(await balance(ada), 5000);
    const { body } = await api().get('/wallet/entries').set(ada.auth).expect(200);
    assert.deepEqual(body.entries.map((entry) => entry.kind), ['top_up']);
  });

  it('refuses a webhook with a bad signature', async () => {
    const ada = await insertUser('Ada');
    await deliverPayment(ada, 5000, 'another secret').expect(401);
    assert.equal(await balance(ada), 0);
  });

  it('sends money to another user', async () => {
    const ada = await insertUser('Ada', 10000);
    const ben = await insertUser('Ben');
    await api().post('/wallet/transfers').set(ada.auth).set(newKey())
      .send({ to_user_id: ben.id, amount_cents: 3000 }).expect(201);
    assert.equal(await balance(ada), 7000);
    assert.equal(await balance(ben), 3000);
  });

  it('refuses a transfer above the balance', async () => {
    const ada = await insertUser('Ada', 1000);
    const ben = await insertUser('Ben');
    const { body } = await api().post('/wallet/transfers').set(ada.auth).set(newKey())
      .send({ to_user_id: ben.id, amount_cents: 3000 }).expect(422);
    assert.equal(body.error.code, 'insufficient_funds');
  });

  it('withdraws to a bank account', async () => {
    const ada = await insertUser('Ada', 10000);
    const { body } = await api().post('/wallet/withdrawals').set(ada.auth).set(newKey())
      .send({ amount_cents: 4000, iban: IBAN }).expect(201);
    assert.equal(body.status, 'pending');
    assert.equal(await balance(ada), 6000);
  });

  it('refuses a withdrawal without a token or without a key', async () => {
    const ada = await insertUser('Ada', 10000);
    await api().post('/wallet/withdrawals').set(newKey()).send({ amount_cents: 4000, iban: IBAN }).expect(401);
    await api().post('/wallet/withdrawals').set(ada.auth).send({ amount_cents: 4000, iban: IBAN }).expect(422);
  });
});
