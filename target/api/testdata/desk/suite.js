const { randomUUID } = require('crypto')
const base = `http://localhost:${process.env.PORT}`
const post = (path, body, headers) => fetch(base + path, { method: 'POST', body, headers: { 'Idempotency-Key': randomUUID(), ...headers } })

async function main() {
  for (const path of ['/open', '/guarded', '/bonus']) await post(path, new URLSearchParams({ text: 'a' }))
  const [cookie] = (await post('/login')).headers.get('Set-Cookie').split(';')
  const [, proof] = /value="(.*)"/.exec(await (await fetch(base + '/form', { headers: { cookie } })).text())
  await post('/private', new URLSearchParams({ proof }), { cookie })
  await post('/photo', Uint8Array.from({ length: 300_000 }, (_, at) => at % 251), { 'Content-Type': 'image/png' })
}
main()
