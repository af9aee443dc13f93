version: 6
start: {command: [npm, start]}
record: npm test
may_repeat: [POST /auth/login, 'POST /events/{id}/comments']
untested: ['DELETE /comments/{id}']
