const assert = require('node:assert/strict');
const { describe, it, beforeEach } = require('node:test');
const { useDatabase, insertUser, insertEvent, insertTicket, api, newKey, balance } = require('./helpers');

describe('events and tickets', () => {
  let organizer;
  let fan;

  useDatabase();
  beforeEach(async () => {
    organizer = await insertUser('Olga');
    fan = await insertUser('Finn', 10000);
  });

  it('creates an event and lists it once it is published', async () => {
    const { body: event } = await api().post('/events').set(organizer.auth).set(newKey())
      .send({ title: 'Spring gala', starts_at: '2031-04-12T19:00:00Z', price_cents: 4000, capacity: 120 }).expect(201);
    await api().get('/events').expect(200, { events: [] });
    await api().post(`/events/${event.id}/publish`).set(organizer.auth).expect(200);
    assert.equal((await api().get('/events').expect(200)).body.events[0].title, 'Spring gala');
  });

  it('lets only the organizer edit an event', async () => {
    const event = await insertEvent(organizer);
    await api().patch(`/events/${event.id}`).set(fan.auth).send({ capacity: 80 }).expect(403);
    const { body } = await api().patch(`/events/${event.id}`).set(organizer.auth).send({ capacity: 80 }).expect(200);
    assert.equal(body.capacity, 80);
  });

  it('sells a ticket and gives the same ticket to a retry', async () => {
    const event = await insertEvent(organizer);
    const key = newKey();
    const buy = () => api().post(`/events/${event.id}/tickets`).set(fan.auth).set(key).send({ attendee_name: 'Finn' });
    const first = await buy().expect(201);
    await buy().expect(201, first.body);
    assert.equal(await balance(fan), 7500);
    assert.equal((await api().get('/tickets').set(fan.auth).expect(200)).body.tickets.length, 1);
  });

  it('refuses to sell for an unknown or sold-out event', async () => {
    const event = await insertEvent(organizer, { capacity: 1 });
    await insertTicket(event, fan);
    await api().post('/events/9999/tickets').set(fan.auth).set(newKey()).expect(404);
    await api().post(`/events/${event.id}/tickets`).set(fan.auth).set(newKey()).expect(409);
  });

  it('changes the name on a ticket', async () => {
    const ticket = await insertTicket(await insertEvent(organizer), fan);
    const { body } = await api().put(`/tickets/${ticket.id}/attendee`).set(fan.auth).send({ name: 'Mia' }).expect(200);
    assert.equal(body.attendee_name, 'Mia');
  });

  it('refunds a cancelled ticket and frees its seat', async () => {
    const event = await insertEvent(organizer);
    const ticket = await insertTicket(event, fan);
    await api().post(`/tickets/${ticket.id}/cancel`).set(fan.auth).expect(200);
    assert.equal(await balance(fan), 12500);
    assert.equal((await api().get(`/events/${event.id}`).expect(200)).body.tickets_sold, 0);
  });

  it('pays the organizer at check-in, after which there is no refund', async () => {
    const ticket = await insertTicket(await insertEvent(organizer), fan);
    await api().post(`/tickets/${ticket.id}/check-in`).set(organizer.auth).expect(200);
    assert.equal(await balance(organizer), 2500);
    await api().post(`/tickets/${ticket.id}/cancel`).set(fan.auth).expect(409);
  });

  it('adds a comment', async () => {
    const event = await insertEvent(organizer);
    await api().post(`/events/${event.id}/comments`).set(fan.auth).send({ body: 'Is there parking?' }).expect(201);
    const { body } = await api().get(`/events/${event.id}/comments`).expect(200);
    assert.equal(body.comments[0].body, 'Is there parking?');
  });
});
