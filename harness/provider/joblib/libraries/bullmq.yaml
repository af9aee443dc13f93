# Checked against BullMQ 4.18 and 6.9, and the source of 5.81: src/commands/*.lua. Not for PostgreSQL as the back end.
# A found name is the prefix of one queue, such as bull:mail.
name: BullMQ
store: redis
find: |
  local found = {}
  for _, meta in ipairs(redis.call('KEYS', '*:meta')) do
    local prefix = meta:sub(1, -6)
    if redis.call('TYPE', meta).ok == 'hash' and redis.call('HEXISTS', meta, 'opts.maxLenEvents') == 1 then
      found[#found + 1] = {prefix}
    end
  end
  return found
records:
  - {name: '{{found}}:.+', with: [name, data, opts, timestamp]}
  - {name: '{{found}}:meta', with: [opts.maxLenEvents]}
  - {name: '{{found}}:(wait|paused|active|events|.+:logs|metrics:\w+:data)', with: [items]}
  - {name: '{{found}}:(delayed|prioritized|completed|failed|waiting-children|repeat|marker|.+:unsuccessful)', with: [scores]}
  - {name: '{{found}}:(stalled|.+:dependencies)', with: [members]}
  - {name: '{{found}}:(id|pc|limiter|stalled-check|de:.+|.+:lock)', with: [value]}
  - {name: '{{found}}:.+:(processed|failed)', with: ['.+:.+:.+']} # results of the children of a job, by their keys
  - {name: '{{found}}:metrics:\w+', with: [count]}
  - {name: '{{found}}:repeat:.+', with: [name]}
  - {name: 'XADD {{found}}:events', with: [event]}
# Each script of a worker names the set of stalled jobs, or in 4 begins with the active ones. None that adds a job does.
# Those that count or list jobs, as for metrics, name only the queue. A worker on the same connection would wait behind them.
# An idle worker waits at the marker.
steps: >-
  ^EVAL.* {{found}}:stalled( |$)|^(EVAL\w*|RPOPLPUSH) ({{found}}:(wait|\S+:lock) )?{{found}}:active( |$)|^HM?SET {{found}}:meta$|^EVAL\w* {{found}}:$|^BZPOPMIN {{found}}:marker$
# The score of a delayed job is its time in milliseconds, times 4096. A repeated job has the field rjk.
# A retry has attempts in atm. 4 counts them in attemptsMade, but also those that have not failed.
# 4 wakes a worker with an entry 0:TIME, which is no job. It goes only into an empty list, so it is at one of its ends.
# removeOnFail leaves only an event of a job that is given up. The stream of events is long and gets trimmed, so the
# script now and then notes in meta how far it has counted.
count: |
  local q, soon = ARGV[1] .. ':', (redis.call('TIME')[1] + 60) * 1000 * 4096
  local function jobs(list)
    local n = redis.call('LLEN', q .. list)
    for at = 0, math.max(-1, 1 - n), -1 do
      if redis.call('LINDEX', q .. list, at):find('^0:') then n = n - 1 end
    end
    return n
  end
  local read, failed = unpack(redis.call('HMGET', q .. 'meta', 'idemstorm.read', 'idemstorm.failed'))
  local events = redis.call('XRANGE', q .. 'events', read or '-', '+')
  failed = tonumber(failed or 0)
  for _, event in ipairs(events) do
    if event[1] ~= read and event[2][2] == 'failed' then failed = failed + 1 end
  end
  if #events > 200 then redis.call('HSET', q .. 'meta', 'idemstorm.read', events[#events][1], 'idemstorm.failed', failed) end
  local waiting, later = jobs('wait') + redis.call('ZCARD', q .. 'prioritized'), 0
  local delayed = redis.call('ZRANGE', q .. 'delayed', 0, -1, 'WITHSCORES')
  for i = 1, #delayed, 2 do
    local job = redis.call('HMGET', q .. delayed[i], 'atm', 'rjk', 'attemptsMade', 'failedReason')
    if tonumber(job[1] or 0) > 0 or job[3] and job[4] or not job[2] and tonumber(delayed[i + 1]) < soon then
      waiting = waiting + 1
    elseif not job[2] then
      later = later + 1
    end
  end
  return {{ARGV[1], waiting, jobs('active'), math.max(failed, redis.call('ZCARD', q .. 'failed')), later}}
hurry: |
  local q, soon = ARGV[1] .. ':', (redis.call('TIME')[1] + 60) * 1000 * 4096
  local delayed = redis.call('ZRANGE', q .. 'delayed', 0, -1, 'WITHSCORES')
  for i = 1, #delayed, 2 do
    local job = redis.call('HMGET', q .. delayed[i], 'atm', 'rjk', 'attemptsMade', 'failedReason')
    if tonumber(job[1] or 0) > 0 or job[3] and job[4] or not job[2] and tonumber(delayed[i + 1]) < soon then
      redis.call('ZREM', q .. 'delayed', delayed[i])
      redis.call('HSET', q .. delayed[i], 'delay', 0)
      redis.call('LPUSH', q .. 'wait', delayed[i])
    end
  end
  if redis.call('EXISTS', q .. 'wait', q .. 'prioritized') > 0 then redis.call('ZADD', q .. 'marker', 0, '0') end
# As moveStalledJobsToWait does, but without counting the stall.
release: |
  local q = ARGV[1] .. ':'
  for _, id in ipairs(redis.call('LRANGE', q .. 'active', 0, -1)) do
    redis.call('DEL', q .. id .. ':lock')
    redis.call('SREM', q .. 'stalled', id)
    redis.call('LREM', q .. 'active', 1, id)
    redis.call('RPUSH', q .. 'wait', id)
    redis.call('ZADD', q .. 'marker', 0, '0')
  end
# A repeated job stays: it schedules the next one. Old events would count as jobs that the test has made fail.
clear: |
  local q, had = ARGV[1] .. ':', {}
  local sets = {wait = true, paused = true, active = true, delayed = false, prioritized = false, failed = false, ['waiting-children'] = false}
  for set, isList in pairs(sets) do
    for _, id in ipairs(redis.call(isList and 'LRANGE' or 'ZRANGE', q .. set, 0, -1)) do
      if set == 'active' or set == 'failed' or redis.call('HEXISTS', q .. id, 'rjk') == 0 then
        if isList then redis.call('LREM', q .. set, 1, id) else redis.call('ZREM', q .. set, id) end
        redis.call('DEL', q .. id, q .. id .. ':lock', q .. 'de:' .. (redis.call('HGET', q .. id, 'deid') or ''))
        for _, part in ipairs({'dependencies', 'processed', 'failed', 'unsuccessful'}) do redis.call('DEL', q .. id .. ':' .. part) end
        if not id:find('^0:') then had = {1} end
      end
    end
  end
  if redis.call('EXISTS', q .. 'events') == 1 then redis.call('XTRIM', q .. 'events', 'MAXLEN', 0) end
  return had
# A job that has had attempts would count as a retry, which does not wait.
postpone: |
  local q, due = ARGV[1] .. ':', (redis.call('TIME')[1] + 86400) * 1000 * 4096
  for set, isList in pairs({wait = true, prioritized = false, delayed = false}) do
    for _, id in ipairs(redis.call(isList and 'LRANGE' or 'ZRANGE', q .. set, 0, -1)) do
      if not id:find('^0:') and redis.call('HEXISTS', q .. id, 'rjk') == 0 then
        local at = math.max(due, tonumber(redis.call('ZSCORE', q .. 'delayed', id) or 0))
        if isList then redis.call('LREM', q .. set, 1, id) else redis.call('ZREM', q .. set, id) end
        redis.call('ZADD', q .. 'delayed', at, id)
        redis.call('HDEL', q .. id, 'atm', 'attemptsMade')
      end
    end
  end
