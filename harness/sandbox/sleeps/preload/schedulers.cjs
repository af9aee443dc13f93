// The jobs of cron, node-cron and node-schedule count as timers, and so do the intervals of NestJS. node.cjs loads this file.
'use strict'
const { existsSync } = require('fs')
const Module = require('module')
const path = require('path')

const { Date } = global // not the one by which node.cjs sees that a job reads the clock
const HOUR_MS = 3600 * 1000
const LOOK_MS = 200

// cron keeps no list of its jobs.
const cronJobs = new Set()
const wrapped = new WeakSet()
const load = Module._load
Module._load = function (request, parent) {
  const loaded = load.apply(this, arguments)
  const isOfCron = request === 'cron' || (request === './job' && parent && /node_modules\/cron\//.test(parent.filename)) // after an import
  const jobs = isOfCron && loaded && loaded.CronJob && loaded.CronJob.prototype
  if (jobs && !wrapped.has(jobs)) {
    const { start } = jobs
    wrapped.add(jobs)
    jobs.start = function () {
      cronJobs.add(this)
      return start.apply(this, arguments)
    }
  }
  return loaded
}

// mainBeside loads the main file of the build that a file belongs to, since a package may have two with a list each.
function mainBeside(file, name) {
  for (let folder = path.dirname(file); path.basename(folder) !== 'node_modules'; folder = path.dirname(folder)) {
    const main = path.join(folder, name + path.extname(file))
    if (existsSync(main)) return require(main)
  }
  throw new Error(`no ${name} beside ${file}`)
}

// periodOf is an hour for a pattern that matches less often than each minute.
function periodOf(matcher) {
  const first = Math.ceil(Date.now() / 1000)
  const matched = Array.from({ length: 121 }, (_, n) => (first + n) * 1000).filter((time) => matcher.match(new Date(time)))
  return matched.length > 1 ? matched[1] - matched[0] : HOUR_MS
}

// Each library lists its jobs, and describes one. A description is undefined for a job that runs once, or that the
// library itself gives to one process.
const LIBRARIES = {
  cron: {
    list: () => cronJobs,
    isOn: (job) => job.isActive || job.running,
    describe(job) {
      if (job.runOnce || job.cronTime.realDate) return undefined
      const [first, second] = job.nextDates(2)
      return { name: job.cronTime.source, ms: second - first, run: () => job.fireOnTick() }
    },
  },
  'node-cron': {
    list: (file) => mainBeside(file, 'node-cron').getTasks().values(),
    isOn: (task) => (task._scheduler ? task._scheduler.timeout : !task.runner || task.runner.running),
    describe(task) {
      const { timeMatcher } = task._scheduler || task.runner || {}
      if (!timeMatcher || (task.runner && task.runner.runCoordinator)) return undefined
      const run = () => Promise.resolve().then(() => (task.now ? task.now(new Date()) : task.execute())) // both methods read the clock
      return { name: task.cronExpression || 'of node-cron', ms: periodOf(timeMatcher), run }
    },
  },
  'node-schedule': {
    hasOneTimer: true, // so a further job may come without one
    list: (file) => Object.values(mainBeside(file, 'index').scheduledJobs),
    isOn: (job) => job.pendingInvocations.length > 0,
    describe(job) {
      if (job.isOneTimeJob) return undefined
      const wait = job.nextInvocation().getTime() - Date.now()
      const ms = [1000, 5000, 60000].find((usual) => wait <= usual) || HOUR_MS
      return { name: job.job.name || 'of node-schedule', ms, run: () => job.invoke(new Date()) }
    },
  },
}

// SETS_INTERVALS is the library that passes the functions of the project to setInterval and setTimeout.
const SETS_INTERVALS = '@nestjs/schedule'

// follow takes the helpers of node.cjs, and returns a function. That takes the packages behind a timer, innermost first,
// each with a file. It returns the site of a timer that is a job itself, '' for one that only wakes known jobs, and else undefined.
module.exports = function follow({ log, addJob, soon }) {
  const known = new WeakSet()
  const told = new Set()
  const named = new Map() // how many jobs have each name
  let looking
  const tell = (word, name) => told.has(word + name) || (told.add(word + name) && log(word, 0, name))

  function look(name, file) {
    const library = LIBRARIES[name]
    for (const job of library.list(file)) {
      if (known.has(job) || !library.isOn(job)) continue
      known.add(job)
      const described = library.describe(job)
      if (!described || !(described.ms > 0)) throw new Error('this job cannot be fired')
      const run = async () => library.isOn(job) && described.run()
      const number = (named.get(described.name) || 0) + 1
      named.set(described.name, number)
      addJob(`the scheduled job ${described.name}${number > 1 ? ` (${number})` : ''}`, described.ms, () => run().catch(console.error))
      tell('fires', name)
    }
  }

  return (packages, ms) => {
    const { name, file } = packages.find((each) => Object.hasOwn(LIBRARIES, each.name)) || {}
    if (name) {
      tell('library', name)
      const again = () => {
        try {
          look(name, file)
        } catch (_) {
          tell('library', `${name}/unfired`)
        }
      }
      soon(again) // a library lists a job only after its start
      if (LIBRARIES[name].hasOneTimer) looking = looking || setInterval(again, LOOK_MS).unref()
      return ''
    }
    if (packages.length === 0 || packages[0].name !== SETS_INTERVALS) return undefined
    tell('fires', SETS_INTERVALS)
    return `the scheduled job of ${ms} ms`
  }
}
