const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { PASSWORD, useDatabase, insertUser, api } = require('./helpers');

describe('accounts', () => {
  useDatabase();

  it('signs up with an empty wallet', async () => {
    const form = { email: 'ada@example.com', name: 'Ada', password: PASSWORD };
    const { body } = await api().post('/auth/signup').send(form).expect(201);
    await api().get('/wallet').auth(body.token, { type: 'bearer' }).expect(200, { balance_cents: 0 });
  });

  it('refuses a short password and a taken email', async () => {
    const { email } = await insertUser('Ada');
    await api().post('/auth/signup').send({ email: 'ben@example.com', name: 'Ben', password: 'short' }).expect(422);
    await api().post('/auth/signup').send({ email, name: 'Ada', password: PASSWORD }).expect(409);
  });

  it('logs in', async () => {
    const ada = await insertUser('Ada');
    const { body } = await api().post('/auth/login').send({ email: ada.email, password: PASSWORD }).expect(200);
    const me = await api().get('/me').auth(body.token, { type: 'bearer' }).expect(200);
    assert.equal(me.body.id, ada.id);
  });

  it('refuses a wrong password', async () => {
    const { email } = await insertUser('Ada');
    await api().post('/auth/login').send({ email, password: 'not my password' }).expect(401);
  });

  it('changes the display name', async () => {
    const ada = await insertUser('Ada');
    const { body } = await api().patch('/me').set(ada.auth).send({ name: 'Ada L.' }).expect(200);
    assert.equal(body.name, 'Ada L.');
  });

  it('logs out', async () => {
    const ada = await insertUser('Ada');
    await api().delete('/auth/session').set(ada.auth).expect(204);
    await api().get('/me').set(ada.auth).expect(401);
  });
});
