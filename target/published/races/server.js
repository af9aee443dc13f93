// An HTTP server around one call of a published package. The race.js of the current folder makes the call:
//
//   exports.execute = async (key) => {}    // runs it once for an idempotency key
//   exports.prepare = async (key) => {}    // what happened before, for POST /prepare; optional
//   exports.refusal = (error) => {}        // the code of a 409, if the package refuses the call; without one, an error is answered with 500
//   exports.ready = new Promise(…)         // the server takes no request before; optional
//
// VERSION selects the package: the one before the fix or the one after it.
const http = require('http')
const path = require('path')

const { execute, prepare, refusal = () => {}, ready } = require(path.resolve('race.js'))

const server = http.createServer(async (req, res) => {
  const answer = (status, body) => res.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body))
  try {
    const call = req.url === '/prepare' ? prepare : execute
    await call(req.headers['idempotency-key'])
    answer(201, { done: true })
  } catch (error) {
    const code = refusal(error)
    if (code) return answer(409, { error: code })
    console.error(error)
    answer(500, { error: error.message })
  }
})
Promise.resolve(ready).then(() => server.listen(process.env.PORT, '127.0.0.1'))
