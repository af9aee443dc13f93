// Idemstorm loads this file into each Node process of a test. It does nothing until a finding is played again. Then it
// reports the lines of the project behind the socket writes that have no answer yet. preloads.go has the protocol.
'use strict'
const fs = require('fs')
const path = require('path')

const mine = path.join(__dirname, 'processes', String(process.pid))
const { setInterval, clearInterval } = require('timers')
const { unescape } = require('querystring')
const root = process.cwd()
const isLibrary = (file) => file.includes('/node_modules/') || file.includes('/.yarn/')
const read = (file) => fs.readFileSync(file, 'utf8')
const pathOf = (name) => (name.startsWith('file:') ? require('url').fileURLToPath(name) : name)

function attempt(work) {
  try {
    return work()
  } catch (_) {
    return undefined // the test then shows no line
  }
}

function callSites() {
  const { prepareStackTrace, stackTraceLimit } = Error
  try {
    Error.prepareStackTrace = (_, sites) => sites
    Error.stackTraceLimit = 200
    return new Error().stack
  } finally {
    Error.prepareStackTrace = prepareStackTrace
    Error.stackTraceLimit = stackTraceLimit
  }
}

const mapsOnDisk = new Map()

function mapOnDisk(file) {
  const url = /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(read(file).trimEnd().split('\n').pop())
  return url && loadMap(file, url[1])
}

// isBundled reports whether a bundler has copied a call site from a library, or from its own runtime, into a file.
function isBundled(file, site) {
  if (!mapsOnDisk.has(file)) mapsOnDisk.set(file, attempt(() => mapOnDisk(file)))
  const map = mapsOnDisk.get(file)
  const origin = map && attempt(() => originOf(map, site.getLineNumber(), site.getColumnNumber()))
  return origin ? !origin.file || isLibrary(origin.file) : Boolean(map) && map.isOfBundle
}

function isOwn(site) {
  const file = site.getFileName() || ''
  return /^(file:|\/)/.test(file) && !isLibrary(file) && !file.endsWith('/node.cjs') && !isBundled(pathOf(file), site)
}

const MOST_CALLERS = 30
const functionOf = (site) => `${site.getFileName()}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`

// These resources continue the work of the line that has made them, as those of libraries do. A socket outlives that line.
const CONTINUES = /^(PROMISE|TickObject|Microtask|Immediate|Timeout|TCPCONNECTWRAP|GETADDRINFOREQWRAP|QUERYWRAP)$/

// For old targets, compilers replace await with these helpers. Their caller is the first line of the function.
const REPLACES_AWAIT = /\/tslib\/|async_?to_?generator/i

// traceWrites follows each call of a library through promises and callbacks, up to its write.
function traceWrites() {
  const { AsyncResource, createHook, executionAsyncResource } = require('async_hooks')
  const { Socket } = require('net')
  const inherited = new WeakMap()
  const writes = new Map() // the last one of each socket
  let count = 0

  function ownSites() {
    const all = callSites()
    const sites = all.filter(isOwn)
    const called = all[all.indexOf(sites[0]) - 1]
    if (called && REPLACES_AWAIT.test(called.getFileName())) return []
    const running = sites.filter((site) => !site.isAsync())
    const before = inherited.get(executionAsyncResource())
    if (running.length === 0) return before || sites
    // A function that resumes has the callers that it had before its await. V8 knows only those that await it.
    const resumes = before && before.length > 1 && functionOf(before[0]) === functionOf(running[running.length - 1])
    return resumes ? running.concat(before.slice(1, MOST_CALLERS)) : sites
  }

  const hasNoAnswer = (socket) => writes.has(socket) && !socket.destroyed && writes.get(socket).read === socket.bytesRead

  // A mail client writes from the callbacks of its socket. The first mail belongs to the line that has opened that socket.
  const openers = new WeakMap()
  const mailsBegun = new WeakMap()

  function sitesOfMail(socket, data) {
    const command = data.slice(0, 10).toString().toUpperCase()
    if (command === 'MAIL FROM:') mailsBegun.set(socket, (mailsBegun.get(socket) || 0) + 1)
    return (mailsBegun.get(socket) === 1 && openers.get(socket._handle)) || []
  }

  function note(socket, data) {
    if (socket.server || !(socket.remotePort || socket.connecting)) return
    const ofMail = attempt(() => sitesOfMail(socket, data)) || []
    const sites = ofMail.length > 0 ? ofMail : ownSites()
    const last = writes.get(socket)
    if (last && last.isShared) return
    if (!hasNoAnswer(socket)) {
      writes.set(socket, { id: `${process.pid}/${++count}`, read: socket.bytesRead, sites })
    } else if (sites.length > 0 && String(sites) !== String(last.sites)) {
      last.isShared = true // two lines wait on this socket, and only the protocol tells their answers apart
    }
  }

  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'TCPWRAP') attempt(() => openers.set(resource, ownSites()))
      if (CONTINUES.test(type) || resource instanceof AsyncResource) {
        attempt(() => {
          const sites = ownSites()
          if (sites.length > 0) inherited.set(resource, sites)
        })
      }
    },
  }).enable()
  const write = Socket.prototype.write
  Socket.prototype.write = function (data) {
    attempt(() => note(this, data))
    return write.apply(this, arguments)
  }
  return {
    waiting: () => [...writes].filter(([socket, each]) => hasNoAnswer(socket) && !each.isShared).map(([, each]) => each),
    stop() {
      hook.disable()
      Socket.prototype.write = write
    },
  }
}

// loadScripts asks V8 for the code that really runs, since a loader such as ts-node keeps its source maps in memory.
// The session is inside the process, and opens no port.
function loadScripts() {
  const session = new (require('inspector').Session)()
  const scripts = new Map()
  session.connect()
  try {
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (/^(file:|\/)/.test(params.url) && !isLibrary(params.url)) attempt(() => scripts.set(pathOf(params.url), params))
    })
    session.post('Debugger.enable')
    for (const script of scripts.values()) {
      session.post('Debugger.getScriptSource', { scriptId: script.scriptId }, (_, result) => {
        script.lines = result && result.scriptSource.split('\n')
      })
    }
  } finally {
    session.disconnect()
  }
  return scripts
}

// loadMap gives a plain map one section. A bundler may write one for each module, and each is decoded when it is needed.
function loadMap(file, url) {
  const isInline = url.startsWith('data:')
  const mapFile = isInline ? file : path.resolve(path.dirname(file), url.startsWith('file:') ? pathOf(url) : unescape(url))
  const payload = JSON.parse(isInline ? Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString() : read(mapFile))
  const sections = payload.sections || [{ offset: { line: 0, column: 0 }, map: payload }]
  return { folder: path.dirname(mapFile), sections, isOfBundle: Boolean(payload.sections) }
}

// fileOf returns nothing for a source that only the bundler has.
function fileOf(name, folder) {
  const bundled = /^webpack:\/\/[^/]*\/(.*)/.exec(name)
  if (bundled) return path.resolve(root, bundled[1])
  return /^(?!file:)\w+:\/\//.test(name) ? undefined : path.resolve(folder, pathOf(name))
}

// originOf describes the last entry of a map at or before a position. It is exact if it is on the same line.
function originOf({ folder, sections }, line, column) {
  const section = sections.filter(({ offset }) => offset.line < line - 1 || (offset.line === line - 1 && offset.column < column)).pop()
  const { offset, map } = section
  const within = line - 1 - offset.line
  section.entries = section.entries || new (require('module').SourceMap)(map)
  const entry = section.entries.findEntry(within, column - 1 - (within === 0 ? offset.column : 0))
  return entry.originalSource && {
    file: fileOf(entry.originalSource, path.resolve(folder, map.sourceRoot || '')),
    line: entry.originalLine + 1,
    content: (map.sourcesContent || [])[map.sources.indexOf(entry.originalSource)],
    isExact: entry.generatedLine === within,
  }
}

// mapped returns nothing for code that a compiler has added, or whose source has changed since the build.
function mapped(built, map, atLine, atColumn) {
  const { file, line, content, isExact } = originOf(map, atLine, atColumn)
  const isCurrent = content ? content === read(file) : fs.statSync(file).mtimeMs <= fs.statSync(built).mtimeMs
  return isExact && isCurrent && !isLibrary(file) ? { file, line } : undefined
}

// isHeader reports whether a call site is the parameter list of its function. An async function makes its promise
// there, and that promise runs a query which the function returns without await.
function isHeader(site, lines) {
  if (site.getEnclosingLineNumber() !== site.getLineNumber()) return false
  const before = lines[site.getLineNumber() - 1].slice(site.getEnclosingColumnNumber() - 1, site.getColumnNumber() - 1)
  return !/[{>]/.test(before)
}

let scripts
const bundles = new Map()

// scriptOf takes a bundle from the disk, since no loader changes it. Asking V8 holds up a large process for seconds, and
// the transaction of a request may expire meanwhile.
function scriptOf(file) {
  const map = mapsOnDisk.get(file)
  if (map && map.isOfBundle) {
    if (!bundles.has(file)) bundles.set(file, { map, lines: read(file).split('\n') })
    return bundles.get(file)
  }
  scripts = scripts || attempt(loadScripts) || new Map()
  return scripts.get(file)
}

// frameOf returns null for a call site that its caller replaces, and nothing for one whose line is in doubt.
function frameOf(site) {
  const file = pathOf(site.getFileName())
  const line = site.getLineNumber()
  const script = scriptOf(file)
  if (isHeader(site, script.lines)) return null
  if (script.map || script.sourceMapURL) {
    script.map = script.map || loadMap(file, script.sourceMapURL)
    return mapped(file, script.map, line, site.getColumnNumber())
  }
  // Node replaces the types of TypeScript with spaces. Any other difference comes from a compiler without a map.
  const runs = script.lines[line - 1]
  const written = read(file).split('\n')[line - 1]
  const isSame = runs.length === written.length && runs.split('').every((c, at) => c === ' ' || c === written[at])
  return isSame ? { file, line } : undefined
}

function framesOf(sites) {
  const frames = sites.map((site) => attempt(() => frameOf(site))).filter((frame) => frame !== null)
  return frames[0] ? frames.filter(Boolean) : []
}

let timer

function wake() {
  if (timer) return
  const writes = traceWrites()
  let answered
  timer = setInterval(() => {
    const question = attempt(() => read(`${mine}.question`))
    if (!question) {
      writes.stop()
      clearInterval(timer)
      timer = undefined
    } else if (question !== answered) {
      answered = question
      attempt(() => {
        const calls = writes.waiting().map(({ id, sites }) => ({ id, frames: framesOf(sites) }))
        fs.writeFileSync(`${mine}.answer`, JSON.stringify({ question, calls }))
      })
    }
  }, 2).unref()
}

attempt(() => {
  process.on('SIGURG', () => attempt(wake))
  fs.writeFileSync(mine, '')
})
