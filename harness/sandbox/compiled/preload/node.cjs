// Idemstorm loads this file into each Node process of a test. It keeps what TypeScript has answered ts-node about each
// file, so that a later process gets the same code and source map without checking the project again.
'use strict'
const fs = require('fs')
const Module = require('module')
const path = require('path')

function attempt(work) {
  try {
    return work()
  } catch (_) {
    return undefined // the file is then compiled as usual
  }
}

// placeOf names the answer to one question about one text of a file, under the options of the compiler.
function placeOf(host, version, question, file) {
  const text = host.getScriptSnapshot(file)
  const asked = JSON.stringify([version, question, file, text.getText(0, text.getLength()), host.getCompilationSettings()])
  return path.join(__dirname, 'answers', require('crypto').createHash('sha256').update(asked).digest('hex'))
}

function save(place, answer) {
  const draft = `${place}.${require('crypto').randomBytes(8).toString('hex')}`
  fs.writeFileSync(draft, JSON.stringify(answer))
  fs.renameSync(draft, place)
}

// remembering returns a language service that asks the real one only what no process has asked before.
function remembering(service, host, version) {
  let hasCompiled = false
  const remember = (question, hasNoError) => ({
    value(file, ...more) {
      const place = more.length === 0 && attempt(() => placeOf(host, version, question, file))
      const known = place && attempt(() => JSON.parse(fs.readFileSync(place, 'utf8')))
      if (known) return known
      hasCompiled = true
      const answer = service[question](file, ...more)
      if (place && hasNoError(answer)) attempt(() => save(place, answer))
      return answer
    },
  })
  const isEmpty = (errors) => !errors || errors.length === 0
  return Object.create(service, {
    getEmitOutput: remember('getEmitOutput', (output) => !output.emitSkipped && isEmpty(output.diagnostics)),
    getSemanticDiagnostics: remember('getSemanticDiagnostics', isEmpty),
    getSyntacticDiagnostics: remember('getSyntacticDiagnostics', isEmpty),
    // This reads the whole project. Outside of a compilation, ts-node needs it only for a line of its debug log.
    getProgram: { value: () => (hasCompiled ? service.getProgram() : undefined) },
  })
}

const wrapped = new WeakMap()

function wrap(typescript) {
  if (!wrapped.has(typescript)) {
    const create = (host, ...more) => remembering(typescript.createLanguageService(host, ...more), host, typescript.version)
    wrapped.set(typescript, Object.create(typescript, { createLanguageService: { value: create } }))
  }
  return wrapped.get(typescript)
}

const load = Module._load
Module._load = function (_request, parent) {
  const loaded = load.apply(this, arguments)
  const isForTsNode = parent && /\/node_modules\/ts-node\//.test(parent.filename)
  return isForTsNode && loaded && typeof loaded.createLanguageService === 'function' ? wrap(loaded) : loaded
}
