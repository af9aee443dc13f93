// Idemstorm loads this file into each Node process of a test. It logs the long sleeps and timers of the project's own
// code, and shortens those that the file "short" lists. No clock moves.
'use strict'
const { appendFileSync, readFileSync } = require('fs')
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

// begin returns nothing for a timer that is to be left alone.
function begin(called, ms, kindOf) {
  try {
    const frames = ms >= LEAST_MS && callersOf(called)
    const site = frames && siteOf(frames)
    if (!site) return undefined
    const short = readFileSync(path.join(__dirname, 'short'), 'utf8').split('\n').includes(site)
    const [first, last] = kindOf(frames)
    log(first, ms, site)
    let runs = true
    const finish = (event) => () => {
      if (runs) log(event, ms, site)
      runs = false
    }
    return { ms: short ? ms / FASTER_BY : ms, end: finish(last), clear: finish('clear') }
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

const logged = new WeakMap() // what begin has returned, by its timer

function remember(timer, entry) {
  if (entry && typeof timer === 'object') logged.set(timer, entry)
  return timer
}

replace('setTimeout', (real) => function setTimeout(callback, ms, ...args) {
  const sleep = typeof callback === 'function' && begin(setTimeout, ms, (frames) => (frames[1] && makesPromise(frames[1]) ? SLEEP : TIMER))
  if (!sleep) return real.apply(this, arguments)
  return remember(real(function () {
    sleep.end()
    return callback.apply(this, args)
  }, sleep.ms), sleep)
})

replace('setInterval', (real) => function setInterval(_, ms) {
  return remember(real.apply(this, arguments), begin(setInterval, ms, () => INTERVAL))
})

for (const name of ['clearTimeout', 'clearInterval']) {
  replace(name, (real) => function (timer) {
    if (logged.has(timer)) logged.get(timer).clear()
    return real.apply(this, arguments)
  })
}

const loggingWait = (real) => function wait(ms, ...args) {
  const sleep = begin(wait, ms, () => SLEEP)
  if (!sleep) return real.call(this, ms, ...args)
  return real.call(this, sleep.ms, ...args).then((value) => {
    sleep.end()
    return value
  }, (error) => {
    sleep.clear()
    throw error
  })
}

try {
  const timers = require('timers/promises')
  const ticks = timers.setInterval
  timers.setTimeout = loggingWait(timers.setTimeout)
  timers.setInterval = function setInterval(ms, ...args) {
    begin(setInterval, ms, () => INTERVAL)
    return ticks(ms, ...args)
  }
  timers.scheduler.wait = loggingWait(timers.scheduler.wait)
} catch (_) {} // Node 14 lacks that module, and other runtimes may freeze it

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
