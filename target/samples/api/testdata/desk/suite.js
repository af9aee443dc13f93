const { randomUUID } = require('crypto')
const base = `http://localhost:${process.env.PORT}`
const post = (path, body, headers) => fetch(base + path, { method: 'POST', body, headers: { 'Idempotency-Key': randomUUID(), ...headers } })

// A browser opens a connection long before it needs one.
async function openLate() {
  const early = require('net').connect(process.env.PORT, '127.0.0.1')
  await require('timers/promises').setTimeout(2500)
  early.write('POST /open HTTP/1.0\r\nHost: localhost\r\n\r\n')
  await early.toArray()
}

async function main() {
  await openLate()
  for (const path of ['/guarded', '/bonus']) await post(path, new URLSearchParams({ text: 'a' }))
  const [cookie] = (await post('/login')).headers.get('Set-Cookie').split(';')
  const [, proof] = /value="(.*)"/.exec(await (await fetch(base + '/form', { headers: { cookie } })).text())
  await post('/private', new URLSearchParams({ proof }), { cookie })
  await post('/photo', Uint8Array.from({ length: 300_000 }, (_, at) => at % 251), { 'Content-Type': 'image/png' })
}
main()
