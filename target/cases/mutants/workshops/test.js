import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

async function post(path, status, body) {
  const response = await fetch(`http://127.0.0.1:${process.env.PORT ?? 3000}${path}`, {
    method: 'POST',
    headers: body && { 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID() },
    body: JSON.stringify(body),
  });
  assert.equal(response.status, status, path);
  return response.json();
}

const workshop = await post('/workshops', 201, { price: 4000, seats: 2 });
const bookings = `/workshops/${workshop.id}/bookings`;
const first = await post(bookings, 201, { member: 1 });
const second = await post(bookings, 201, { member: 2 });
assert.equal(first.price, 4000);
await post(bookings, 422, { member: 1 });

await post(`/bookings/${first.id}/cancel`, 200);
await post(`/bookings/${first.id}/attend`, 422);
await post(bookings, 201, { member: 1 });

await post(`/bookings/${second.id}/attend`, 200);
await post(`/bookings/${second.id}/cancel`, 422);
console.log('passed');
