# Checked against Sidekiq 6.4: lib/sidekiq/{client,fetch,launcher,job_retry,scheduled}.rb. A found name is a queue.
# The records of 7.3 and 8.1 are from their source; no test runs these versions.
name: Sidekiq
store: redis
# A worker takes a job with BRPOP, and keeps it in memory only.
loses: true
find: |
  local found, signed = {}, false
  if redis.call('TYPE', 'queues').ok ~= 'set' then return found end
  for _, process in ipairs(redis.call('TYPE', 'processes').ok == 'set' and redis.call('SMEMBERS', 'processes') or {}) do
    signed = signed or redis.pcall('HEXISTS', process, 'beat') == 1 and redis.pcall('HEXISTS', process, 'quiet') == 1
  end
  local function isJob(job) return type(job) == 'string' and job:find('"jid":') and job:find('"class":') end
  for _, name in ipairs(redis.call('SMEMBERS', 'queues')) do
    if signed or isJob(redis.pcall('LINDEX', 'queue:' .. name, 0)) then found[#found + 1] = {name} end
  end
  -- A queue that has only had delayed jobs is not in the set of queues.
  local seen = {}
  for _, job in ipairs(#found > 0 and redis.pcall('ZRANGE', 'schedule', 0, -1) or {}) do
    local name = isJob(job) and cjson.decode(job).queue
    if name and not seen[name] and redis.call('SISMEMBER', 'queues', name) == 0 then seen[name], found[#found + 1] = true, {name} end
  end
  return found
records:
  - {name: 'queue:{{found}}', with: [items]}
  - {name: 'queues|processes', with: [members]}
  - {name: 'retry|schedule|dead', with: [scores]}
  - {name: 'stat:(processed|failed)(:[\d-]{10})?', with: [value]}
  - {name: '[^:]+:\d+:[0-9a-f]{12}', with: [info, beat, busy]}
  - {name: '[^:]+:\d+:[0-9a-f]{12}:work(ers)?', with: ['[0-9a-z]+']} # its fields are the ids of threads
  # From 7 on, a heartbeat saves counts by class of job, and a histogram for each class: lib/sidekiq/metrics.
  - {name: 'j\|\d{6}(\d\d)?\|\d\d?:\d\d?', with: ['.+\|(p|f|ms)']}
  - {name: '(h\|)?[A-Z][\w:]*-\d\d?-\d\d?:\d\d?', with: [value]}
  - {name: 'it-[0-9a-f]{24}', with: [rt|cancelled]} # the state of an iterable job: lib/sidekiq/job/iterable.rb
steps: >-
  ^\w+ (stat:(processed|failed)|(queues|processes|retry|dead)$|[^:]+:\d+:[0-9a-f]{12}\b|j\|\d+\|\d+:\d+$|it-[0-9a-f]{24}$)|^EVAL\w* schedule$|^(BITFIELD|EXPIRE) (h\|)?(?-i:[A-Z])[\w:]*-\d\d?-\d\d?:\d\d?$
count: |
  local function jobs(set, from, to)
    local n = 0
    for _, job in ipairs(redis.call('ZRANGEBYSCORE', set, from, to)) do
      if cjson.decode(job).queue == ARGV[1] then n = n + 1 end
    end
    return n
  end
  if redis.call('TYPE', 'queues').ok ~= 'set' then return {} end
  local soon = redis.call('TIME')[1] + 60
  local waiting = redis.call('LLEN', 'queue:' .. ARGV[1]) + jobs('retry', '-inf', '+inf') + jobs('schedule', '-inf', soon)
  return {{ARGV[1], waiting, 0, jobs('dead', '-inf', '+inf'), jobs('schedule', '(' .. soon, '+inf')}}
hurry: |
  if redis.call('TYPE', 'queues').ok ~= 'set' then return end
  for set, due in pairs({retry = '+inf', schedule = redis.call('TIME')[1] + 60}) do
    for _, job in ipairs(redis.call('ZRANGEBYSCORE', set, '-inf', due)) do
      if cjson.decode(job).queue == ARGV[1] then
        redis.call('ZREM', set, job)
        redis.call('LPUSH', 'queue:' .. ARGV[1], job)
      end
    end
  end
clear: |
  if redis.call('SISMEMBER', 'queues', ARGV[1]) == 0 then return {} end
  return redis.call('DEL', 'queue:' .. ARGV[1], 'retry', 'schedule', 'dead') > 0 and {1} or {}
postpone: |
  if redis.call('TYPE', 'queues').ok ~= 'set' then return end
  local due = redis.call('TIME')[1] + 86400
  local function postpone(jobs)
    for _, job in ipairs(jobs) do redis.call('ZADD', 'schedule', due, job) end
  end
  postpone(redis.call('ZRANGEBYSCORE', 'schedule', '-inf', due))
  postpone(redis.call('ZRANGE', 'retry', 0, -1))
  postpone(redis.call('LRANGE', 'queue:' .. ARGV[1], 0, -1))
  redis.call('DEL', 'retry', 'queue:' .. ARGV[1])
