// Sends the requests of one flow: node flows.js loan
const { createHmac } = require('node:crypto');

const [path, ...bodies] = {
  loan: ['/loans/4', { from: 'open', to: 'reserved' }, { from: 'reserved', to: 'lent' }],
  fine: ['/notices', { what: 'ANNOUNCED', about: '300117' }, { what: 'SETTLED', about: '300117' }],
  thread: ['/threads', { reader: 'r1' }],
  reminder: ['/reminders', { reader: 'r1' }],
  mails: ['/inbox', { messageId: '<4f1c9a7e2b@sender.example>', to: 'desk@library.example' }, { messageId: '<83d05be61a@sender.example>', to: 'fines@library.example' }],
  search: ['/searches', {}],
  notes: ['/events', { id: 'n1', reader: 'r1' }, { id: 'n2', reader: 'r1' }],
  states: ['/events', { id: 'n1', reader: 'r1', state: 'lent' }, { id: 'n2', reader: 'r1', state: 'returned' }],
}[process.argv[2]];

(async () => {
  for (const body of bodies.map((b) => JSON.stringify(b))) {
    const headers = { 'Content-Type': 'application/json' };
    if (path === '/events') headers['X-Hub-Signature-256'] = `sha256=${createHmac('sha256', process.env.WEBHOOK_SECRET).update(body).digest('hex')}`;
    await fetch(`http://127.0.0.1:${process.env.PORT}${path}`, { method: 'POST', headers, body });
  }
})();
