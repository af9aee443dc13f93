// Idemstorm loads this file into each Node process of a test. It logs the long sleeps and timers of the project's own
// code, shortens those that the file "short" lists, and fires those that a new line of "fire" lists.
'use strict'
const { appendFileSync, existsSync, readFileSync, watch } = require('fs')
const { AsyncResource } = require('async_hooks')
const { findSourceMap } = require('module')
const path = require('path')
const { fileURLToPath } = require('url')

const LEAST_MS = 500
const FASTER_BY = 250
const root = process.cwd() + path.sep
const now = Date.now

function callersOf(called) {
  const { prepareStackTrace, stackTraceLimit } = Error
  try {
    Error.prepareStackTrace = (_, frames) => frames
    Error.stackTraceLimit = 6
    const holder = {}
    Error.captureStackTrace(holder, called)
    return holder.stack
  } finally {
    Error.prepareStackTrace = prepareStackTrace
    Error.stackTraceLimit = stackTraceLimit
  }
}

// ofOthers matches the files of Node, of libraries and of package managers.
const ofOthers = /^node:|node_modules|\/(share\/nodejs|corepack|\.yarn|yarn[^/]*\/lib)\/|\/pnpm\.[cm]js$/

const makesPromise = (frame) => frame.isConstructor() && frame.getFunctionName() === 'Promise'

// placeOf uses the source map that Node has for a file. tsx, for one, compiles each file into a single line.
function placeOf(frame) {
  const name = frame.getFileName() || ''
  const line = frame.getLineNumber()
  const map = name && !ofOthers.test(name) && findSourceMap && findSourceMap(name)
  const entry = map && map.findEntry(line - 1, frame.getColumnNumber() - 1)
  const isMapped = entry && entry.originalSource && entry.generatedLine === line - 1
  const file = isMapped ? entry.originalSource : name
  return {
    file: file.startsWith('file:') ? fileURLToPath(file) : file,
    line: isMapped ? entry.originalLine + 1 : line,
    isOfCompiler: Boolean(map) && !isMapped,
  }
}

// siteOf names the line of a sleep with its callers, since one function often serves sleeps, loops and time-outs.
function siteOf(frames) {
  const lines = new Set()
  for (const frame of frames.filter((each) => !makesPromise(each))) {
    const { file, line, isOfCompiler } = placeOf(frame)
    if (!file || frame.isAsync() || ofOthers.test(file) || (isOfCompiler && lines.size > 0)) break
    lines.add(`${file.startsWith(root) ? file.slice(root.length) : file}:${line}`)
  }
  return [...lines].slice(0, 3).join(' from ')
}

function log(event, ms, site) {
  try {
    appendFileSync(path.join(__dirname, 'log'), `${event}\t${now()}\t${Math.round(ms)}\t${site}\n`)
  } catch (_) {} // the test then shortens nothing
}

// The words with which the log names the beginning and the end of each kind.
const SLEEP = ['begin', 'end']
const TIMER = ['set', 'fire']
const INTERVAL = ['every']

const running = new Set() // what begin has returned
const orders = path.join(__dirname, 'fire')
let obeyed // how much of that file has been read

function obey() {
  const text = readFileSync(orders, 'utf8')
  const end = text.lastIndexOf('\n') + 1
  const lines = text.slice(obeyed, end).split('\n').map((line) => line.split('\t'))
  obeyed = end
  for (const entry of [...running].sort((a, b) => a.due - b.due)) {
    const own = lines.filter((sites) => sites.includes(entry.site))
    if (own.length === 0) continue
    log('hurried', entry.lasts, entry.site)
    entry.fire(own.some(([first]) => first === '=') ? null : 0)
  }
}

function listen() {
  if (obeyed !== undefined) return
  obeyed = readFileSync(orders, 'utf8').length
  try {
    watch(orders, { persistent: false }, () => existsSync(orders) && obey()).on('error', () => {})
  } catch (_) {} // the test then misses the confirmation
}

const libraries = new Set()

// addJob lets the job of a scheduler count as an interval.
function addJob(site, ms, run) {
  listen()
  log('every', ms, site)
  running.add({ site, lasts: ms, due: now() + ms, fire: (ahead = 0) => soon(() => tick(site, ahead, run)) })
}

let siteOfJob = () => undefined
try {
  siteOfJob = require('./schedulers.cjs')({ log, addJob, soon: global.setImmediate })
} catch (_) {} // schedulers then stay libraries whose jobs the test waits for

// siteInLibrary returns the site of a scheduler's job. For any other timer, it names the packages, since one may be a scheduler.
function siteInLibrary(frames, ms) {
  const packages = frames.map((frame) => placeOf(frame).file).flatMap((file) => {
    const [, name] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file) || []
    return name ? [{ name, file }] : []
  })
  const site = siteOfJob(packages, ms)
  for (const { name } of site === undefined ? packages : []) {
    if (!libraries.has(name)) log('library', 0, name)
    libraries.add(name)
  }
  return site
}

// begin returns nothing for a timer that is to be left alone. Its caller adds the function fire.
function begin(called, ms, kindOf) {
  try {
    const frames = ms >= LEAST_MS && callersOf(called)
    const site = frames && (siteOf(frames) || siteInLibrary(frames, ms))
    if (!site) return undefined
    const short = readFileSync(path.join(__dirname, 'short'), 'utf8').split('\n').includes(site)
    const [first, last] = kindOf(frames)
    listen()
    log(first, ms, site)
    const finish = (event) => () => running.delete(entry) && log(event, ms, site)
    const entry = { site, lasts: ms, due: now() + ms, ms: short ? ms / FASTER_BY : ms, end: finish(last), clear: finish('clear') }
    running.add(entry)
    return entry
  } catch (_) {
    return undefined
  }
}

// replace wraps a function of the module timers, which is a global one too.
function replace(name, wrap) {
  const real = global[name]
  global[name] = Object.defineProperties(wrap(real), Object.getOwnPropertyDescriptors(real))
  Reflect.set(require('timers'), name, global[name]) // other runtimes may freeze it
}

const { setImmediate: soon, setTimeout: later, clearTimeout: cancel } = global

// remember lets a timer be found by itself and by its number, and logs the other ways to end it.
function remember(timer, entry) {
  entry.timer = timer
  for (const name of typeof timer === 'object' ? ['close', Symbol.dispose] : []) {
    const real = timer[name]
    const value = function () {
      entry.clear()
      return real.call(this)
    }
    if (real) Object.defineProperty(timer, name, { value, configurable: true, writable: true })
  }
  if (typeof timer === 'object') logged.set(timer, entry)
  return timer
}

const logged = new WeakMap() // what begin has returned, by its timer

function entryOf(timer) {
  if (typeof timer === 'object' || timer === undefined) return logged.get(timer)
  return [...running].find((entry) => entry.timer && +entry.timer === +timer)
}

// A sleep resolves a promise. One that Promise.withResolvers has made shows only in the function that it is given.
const resolvers = new WeakSet()
if (Promise.withResolvers) {
  const real = Promise.withResolvers
  Promise.withResolvers = function withResolvers() {
    const made = real.call(this)
    resolvers.add(made.resolve)
    return made
  }
}

// A timer may compare the clock with a time in its memory, and do nothing when it is fired early. One that has read the
// clock and then sent nothing is fired once more. The clock is a day ahead for that call alone.
const AHEAD_MS = 25 * 3600 * 1000
const SILENT_MS = 100

// withClock reports whether a function has read the clock.
function withClock(ahead, run) {
  const { Date: RealDate, performance: clock } = global
  let isRead = false
  const read = (time) => {
    isRead = true
    return time + ahead
  }
  const dateNow = () => read(now())
  global.Date = new Proxy(RealDate, {
    get: (_, name) => (name === 'now' ? dateNow : RealDate[name]),
    construct: (_, args, kind) => Reflect.construct(RealDate, args.length > 0 ? args : [dateNow()], kind),
  })
  if (clock) clock.now = () => read(Object.getPrototypeOf(clock).now.call(clock))
  try {
    run()
  } finally {
    global.Date = RealDate
    ahead = 0 // for code that has kept the proxy
    if (clock) delete clock.now
  }
  return isRead
}

let sent // counts the writes to sockets since the first tick

function countWrites() {
  const { prototype: sockets } = require('net').Socket
  const { write } = sockets
  sent = 0
  sockets.write = function (...args) {
    if (this !== process.stdout && this !== process.stderr) sent++
    return write.apply(this, args)
  }
}

// tick runs the callback of a timer that was fired. If ahead is null, no clock may move.
function tick(site, ahead, callback) {
  if (ahead === null) return callback()
  if (sent === undefined) countWrites()
  const before = sent
  if (!withClock(ahead, callback) || ahead) return
  later(() => {
    if (sent === before) [...running].filter((entry) => entry.site === site).forEach((entry) => entry.fire(AHEAD_MS))
  }, SILENT_MS).unref()
}

replace('setTimeout', (real) => function setTimeout(callback, ms, ...args) {
  const kindOf = (frames) => (resolvers.has(callback) || (frames[1] && makesPromise(frames[1])) ? SLEEP : TIMER)
  const sleep = typeof callback === 'function' && begin(setTimeout, ms, kindOf)
  if (!sleep) return real.apply(this, arguments)
  function end() {
    sleep.end()
    return callback.apply(this, args)
  }
  sleep.fire = AsyncResource.bind((ahead = 0) => {
    cancel(sleep.timer)
    soon(() => running.has(sleep) && tick(sleep.site, ahead, () => end.call(sleep.timer)))
  })
  return remember(real(end, sleep.ms), sleep)
})

replace('setInterval', (real) => function setInterval(callback, ms, ...args) {
  const timer = real.apply(this, arguments)
  const ticks = begin(setInterval, ms, () => INTERVAL)
  if (!ticks) return timer
  ticks.fire = AsyncResource.bind((ahead = 0) => {
    timer.refresh()
    soon(() => running.has(ticks) && tick(ticks.site, ahead, () => callback.apply(timer, args)))
  })
  return remember(timer, ticks)
})

for (const name of ['clearTimeout', 'clearInterval']) {
  replace(name, (real) => function (timer) {
    const entry = entryOf(timer)
    if (entry) entry.clear()
    return real.apply(this, arguments)
  })
}

// fired is the promise of a value that comes when the test fires a timer.
const fired = (entry, value) => new Promise((resolve) => { entry.fire = () => resolve(value) })

const loggingWait = (real, hasValue) => function wait(ms, ...args) {
  const sleep = begin(wait, ms, () => SLEEP)
  if (!sleep) return real.call(this, ms, ...args)
  return Promise.race([real.call(this, sleep.ms, ...args), fired(sleep, hasValue ? args[0] : undefined)]).then((value) => {
    sleep.end()
    return value
  }, (error) => {
    sleep.clear()
    throw error
  })
}

async function* withFired(ticks, entry, value) {
  const early = { value }
  try {
    for (let next = ticks.next(); ;) {
      const tick = await Promise.race([next, fired(entry, early)])
      if (tick.done) return
      if (tick !== early) next = ticks.next()
      next.catch(() => {}) // the next race reports it
      yield tick.value
    }
  } finally {
    entry.clear()
    ticks.return().catch(() => {})
  }
}

try {
  const timers = require('timers/promises')
  const ticks = timers.setInterval
  timers.setTimeout = loggingWait(timers.setTimeout, true)
  timers.setInterval = function setInterval(ms, ...args) {
    const entry = begin(setInterval, ms, () => INTERVAL)
    if (!entry) return ticks(ms, ...args)
    entry.fire = () => {} // until its loop begins
    return withFired(ticks(ms, ...args), entry, args[0])
  }
  timers.scheduler.wait = loggingWait(timers.scheduler.wait)
} catch (_) {} // Node 14 lacks that module, and other runtimes may freeze it

// The test sends this text as an invented answer, to learn which members the service looks for.
const WATCHED = '{ \t \t}'
const { parse } = JSON
const noting = (look) => (object, name) => {
  if (typeof name === 'string' && !(name in object) && name !== 'then' && name !== 'toJSON') log('member', 0, name)
  return look(object, name)
}
JSON.parse = function (text) {
  if (text !== WATCHED) return parse.apply(this, arguments)
  log('parsed', 0, process.pid)
  const ownKeys = (object) => {
    log('member', 0, '*')
    return Reflect.ownKeys(object)
  }
  return new Proxy({}, { get: noting(Reflect.get), has: noting(Reflect.has), ownKeys })
}

// A program may write NODE_OPTIONS anew for its children. Next.js keeps only the last --require, and a script of npm
// may begin with an assignment.
const ours = (process.env.NODE_OPTIONS || '').match(/--require=\S+\/idemstorm-[^/\s]+\/node\.cjs/g) || []
const forbidsPreload = /--(experimental-)?(permission|policy)\b|\bdeno\b/
const assignment = /((?:^|&&|;)\s*(?:export\s+|env\s+)?(?:\w+=\S*\s+)*?NODE_OPTIONS=)(?!\S*\$\{?NODE_OPTIONS)/g
const children = require('child_process').ChildProcess.prototype
const spawn = children.spawn
children.spawn = function (options) {
  const pairs = (options && options.envPairs) || []
  const at = pairs.findIndex((pair) => pair.startsWith('NODE_OPTIONS='))
  if (at >= 0 && !forbidsPreload.test(`${pairs[at]} ${options.args}`)) {
    const lost = ours.filter((option) => !pairs[at].includes(option.slice('--require='.length)))
    pairs[at] = pairs[at].replace('=', () => `=${lost.map((option) => `${option} `).join('')}`)
    if (/(^|\/)(ba|da|z)?sh$/.test(options.file) && options.args[1] === '-c') {
      const script = options.args[2] === '--' ? 3 : 2
      options.args[script] = String(options.args[script]).replace(assignment, (start) => start + ours.map((option) => `${option}\\ `).join(''))
    }
  }
  return spawn.apply(this, arguments)
}

log('loaded', 0, process.pid)
