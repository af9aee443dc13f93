// Sends the requests of one flow: node flows.js badge
const requests = {
  badge: [['/visits', {}], ['/badges', {}]],
  question: [
    ['/events', { id: 'ev_1001', type: 'message', question: 'q_4711' }],
    ['/events', { id: 'ev_1002', type: 'mention', question: 'q_4711' }],
  ],
}[process.argv[2]];

(async () => {
  for (const [path, body] of requests) {
    const headers = { 'Content-Type': 'application/json' };
    if (!body.id) headers['Idempotency-Key'] = crypto.randomUUID();
    await fetch(`http://127.0.0.1:${process.env.PORT}${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
  }
})();
