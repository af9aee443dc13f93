# Checked against Bull 4.16: lib/commands/*.lua. It has the keys of BullMQ, but publishes its events.
# A found name is the prefix of one queue, such as bull:mail.
name: Bull
store: redis
find: |
  local found = {}
  for _, counter in ipairs(redis.call('KEYS', '*:id')) do
    local q, signed = counter:sub(1, -3), false
    for set, range in pairs({wait = 'LRANGE', active = 'LRANGE', delayed = 'ZRANGE', completed = 'ZRANGE', failed = 'ZRANGE'}) do
      local id = redis.pcall(range, q .. set, 0, 0)[1]
      local job = id and redis.pcall('HMGET', q .. id, 'data', 'opts', 'timestamp') or {}
      signed = signed or job[1] and job[2] and job[3]
    end
    if (signed or redis.call('EXISTS', q .. 'stalled-check') == 1) and redis.call('EXISTS', q .. 'events') == 0 then
      found[#found + 1] = {q:sub(1, -2)}
    end
  end
  return found
records:
  - {name: '{{found}}:.+', with: [name, data, opts, timestamp]}
  - {name: '{{found}}:(wait|paused|active|.+:logs|metrics:\w+:data)', with: [items]}
  - {name: '{{found}}:(delayed|priority|completed|failed|repeat)', with: [scores]}
  - {name: '{{found}}:(stalled|limiter.*:limited)', with: [members]}
  - {name: '{{found}}:(id|limiter(:.+)?|stalled-check|meta-paused|de:.+|.+:lock)', with: [value]}
  - {name: '{{found}}:limiter:index', with: ['.+']}
  - {name: '{{found}}:metrics:\w+', with: [count]}
  - {name: 'PUBLISH {{found}}:((waiting|active|stalled|duplicated|debounced)@.*|delayed|drained|completed|failed|progress)', with: ['value|jobId']}
# Each script of a worker names the active jobs or a lock. None that adds a job does.
steps: >-
  ^EVAL.* {{found}}:(active|\S+:lock)( |$)|^B?RPOPLPUSH {{found}}:wait( |$)
# The score of a delayed job is its time in milliseconds, times 4096. The id of a repeated job begins with repeat:.
count: |
  local q, soon = ARGV[1] .. ':', (redis.call('TIME')[1] + 60) * 1000 * 4096
  local waiting, later = redis.call('LLEN', q .. 'wait'), 0
  local delayed = redis.call('ZRANGE', q .. 'delayed', 0, -1, 'WITHSCORES')
  for i = 1, #delayed, 2 do
    local once = not delayed[i]:find('^repeat:')
    if tonumber(redis.call('HGET', q .. delayed[i], 'attemptsMade') or 0) > 0 or once and tonumber(delayed[i + 1]) < soon then
      waiting = waiting + 1
    elseif once then
      later = later + 1
    end
  end
  return {{ARGV[1], waiting, redis.call('LLEN', q .. 'active'), redis.call('ZCARD', q .. 'failed'), later}}
# removeOnFail leaves only this message of a job.
given_up: 'PUBLISH {{found}}:failed'
# A limiter would put the jobs back.
hurry: |
  local q, soon = ARGV[1] .. ':', (redis.call('TIME')[1] + 60) * 1000 * 4096
  local delayed = redis.call('ZRANGE', q .. 'delayed', 0, -1, 'WITHSCORES')
  for i = 1, #delayed, 2 do
    local once = not delayed[i]:find('^repeat:')
    if tonumber(redis.call('HGET', q .. delayed[i], 'attemptsMade') or 0) > 0 or once and tonumber(delayed[i + 1]) < soon then
      redis.call('DEL', q .. 'limiter')
      redis.call('ZREM', q .. 'delayed', delayed[i])
      redis.call('HSET', q .. delayed[i], 'delay', 0)
      redis.call('LPUSH', q .. 'wait', delayed[i])
    end
  end
# As moveStalledJobsToWait does, but without counting the stall.
release: |
  local q = ARGV[1] .. ':'
  for _, id in ipairs(redis.call('LRANGE', q .. 'active', 0, -1)) do
    redis.call('DEL', q .. id .. ':lock')
    redis.call('SREM', q .. 'stalled', id)
    redis.call('LREM', q .. 'active', 1, id)
    redis.call('RPUSH', q .. 'wait', id)
  end
# A repeated job stays: it schedules the next one.
clear: |
  local q, had = ARGV[1] .. ':', {}
  for set, isList in pairs({wait = true, paused = true, active = true, delayed = false, failed = false}) do
    for _, id in ipairs(redis.call(isList and 'LRANGE' or 'ZRANGE', q .. set, 0, -1)) do
      if set == 'active' or set == 'failed' or not id:find('^repeat:') then
        if isList then redis.call('LREM', q .. set, 1, id) else redis.call('ZREM', q .. set, id) end
        redis.call('ZREM', q .. 'priority', id)
        redis.call('DEL', q .. id, q .. id .. ':lock', q .. 'de:' .. (redis.call('HGET', q .. id, 'deid') or ''))
        had = {1}
      end
    end
  end
  return had
# A job that has had attempts would count as a retry, which does not wait.
postpone: |
  local q, due = ARGV[1] .. ':', (redis.call('TIME')[1] + 86400) * 1000 * 4096
  for set, range in pairs({wait = 'LRANGE', delayed = 'ZRANGE'}) do
    for _, id in ipairs(redis.call(range, q .. set, 0, -1)) do
      if not id:find('^repeat:') then
        redis.call('LREM', q .. 'wait', 1, id)
        redis.call('ZREM', q .. 'priority', id)
        redis.call('ZADD', q .. 'delayed', math.max(due, tonumber(redis.call('ZSCORE', q .. 'delayed', id) or 0)), id)
        redis.call('HDEL', q .. id, 'attemptsMade')
      end
    end
  end
