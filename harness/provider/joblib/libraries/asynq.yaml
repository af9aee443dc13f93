# Checked against asynq 0.26: internal/base/base.go and internal/rdb/rdb.go. A found name is a queue.
name: asynq
store: redis
find: |
  local found = {}
  if redis.call('TYPE', 'asynq:queues').ok ~= 'set' then return found end
  for _, name in ipairs(redis.call('SMEMBERS', 'asynq:queues')) do
    local q = 'asynq:{' .. name .. '}:'
    if redis.call('EXISTS', q .. 'pending', q .. 'active', q .. 'scheduled', q .. 'groups', q .. 'processed') > 0 then found[#found + 1] = {name} end
  end
  return found
records:
  - {name: 'asynq:\{{{found}}\}:t:.+', with: [msg, state]}
  - {name: 'asynq:\{{{found}}\}:(pending|active)', with: [items]}
  - {name: 'asynq:\{{{found}}\}:(scheduled|retry|archived|lease|completed|aggregation_sets|g:.+)', with: [scores]}
  - {name: 'asynq:\{{{found}}\}:(paused|(processed|failed)(:[\d-]{10})?|unique:.+)', with: [value]}
  - {name: 'asynq:queues|asynq:\{{{found}}\}:groups', with: [members]}
  - {name: 'asynq:(servers|workers|schedulers|scheduler_history:.+)', with: [scores]}
  - {name: 'asynq:(servers|schedulers):\{.+\}', with: [value|items]}
  - {name: 'asynq:workers:\{.+:\d+:[0-9a-f-]{36}\}', with: [.+]} # its fields are the ids of tasks
# A client names the set of queues only now and then. The scripts that add a task begin with its key, or a unique one.
steps: >-
  ^\w+ asynq:(queues|servers|workers|schedulers)|^\w+ asynq:\{[^}]*\}:(pending|active|lease|scheduled|retry|completed|groups|g:.+|aggregation_sets)( |$)|^EVAL.* asynq:\{[^}]*\}:active( |$)
# A task in a group counts as later. It waits for others, by default for a minute, and the service then joins them.
count: |
  local q, soon = 'asynq:{' .. ARGV[1] .. '}:', redis.call('TIME')[1] + 60
  local due = redis.call('ZCOUNT', q .. 'scheduled', '-inf', soon)
  local later = redis.call('ZCARD', q .. 'scheduled') - due
  for _, group in ipairs(redis.call('SMEMBERS', q .. 'groups')) do later = later + redis.call('ZCARD', q .. 'g:' .. group) end
  return {{ARGV[1], redis.call('LLEN', q .. 'pending') + redis.call('ZCARD', q .. 'retry') + due, redis.call('LLEN', q .. 'active'),
    redis.call('ZCARD', q .. 'archived'), later}}
# As forwardCmd does.
hurry: |
  local q, now = 'asynq:{' .. ARGV[1] .. '}:', redis.call('TIME')[1]
  for set, due in pairs({retry = '+inf', scheduled = now + 60}) do
    for _, id in ipairs(redis.call('ZRANGEBYSCORE', q .. set, '-inf', due)) do
      redis.call('ZREM', q .. set, id)
      local group = redis.call('HGET', q .. 't:' .. id, 'group') or ''
      if group == '' then
        redis.call('HSET', q .. 't:' .. id, 'state', 'pending', 'pending_since', now .. '000000000')
        redis.call('LPUSH', q .. 'pending', id)
      else
        redis.call('HSET', q .. 't:' .. id, 'state', 'aggregating')
        redis.call('ZADD', q .. 'g:' .. group, now, id)
      end
    end
  end
# As the recoverer does: a task without another attempt is archived. Its message is a protocol buffer, in which
# field 5 is the number of retries that it may have, and field 6 the number that it has had.
# asynq itself cancels the context when the lease ends, and recovers the task 30 s later or more: processor.go, recoverer.go.
release: |
  local function numbers(message)
    local at, fields = 1, {[5] = 0, [6] = 0}
    local function varint()
      local n, scale = 0, 1
      repeat
        local byte = message:byte(at)
        n, scale, at = n + byte % 128 * scale, scale * 128, at + 1
      until byte < 128
      return n
    end
    while at <= #message do
      local tag = varint()
      local n = varint()
      if tag % 8 == 2 then at = at + n else fields[tag / 8] = n end
    end
    return fields
  end
  local q = 'asynq:{' .. ARGV[1] .. '}:'
  for _, id in ipairs(redis.call('LRANGE', q .. 'active', 0, -1)) do
    local task = numbers(redis.call('HGET', q .. 't:' .. id, 'msg') or '')
    redis.call('LREM', q .. 'active', 0, id)
    redis.call('ZREM', q .. 'lease', id)
    if task[6] < task[5] then
      redis.call('HSET', q .. 't:' .. id, 'state', 'pending')
      redis.call('RPUSH', q .. 'pending', id)
    else
      redis.call('HSET', q .. 't:' .. id, 'state', 'archived')
      redis.call('ZADD', q .. 'archived', redis.call('TIME')[1], id)
    end
  end
clear: |
  local q, had = 'asynq:{' .. ARGV[1] .. '}:', {}
  local sets = {pending = 'LRANGE', active = 'LRANGE', scheduled = 'ZRANGE', retry = 'ZRANGE', archived = 'ZRANGE'}
  for _, group in ipairs(redis.call('SMEMBERS', q .. 'groups')) do sets['g:' .. group] = 'ZRANGE' end
  for set, range in pairs(sets) do
    for _, id in ipairs(redis.call(range, q .. set, 0, -1)) do
      redis.call('DEL', q .. 't:' .. id, redis.call('HGET', q .. 't:' .. id, 'unique_key') or q .. set)
      had = {1}
    end
    redis.call('DEL', q .. set, q .. 'lease')
  end
  return had
postpone: |
  local q, due = 'asynq:{' .. ARGV[1] .. '}:', redis.call('TIME')[1] + 86400
  local function postpone(ids)
    for _, id in ipairs(ids) do
      redis.call('ZADD', q .. 'scheduled', due, id)
      redis.call('HSET', q .. 't:' .. id, 'state', 'scheduled')
    end
  end
  postpone(redis.call('ZRANGEBYSCORE', q .. 'scheduled', '-inf', due))
  local sets = {pending = 'LRANGE', retry = 'ZRANGE'}
  for _, group in ipairs(redis.call('SMEMBERS', q .. 'groups')) do sets['g:' .. group] = 'ZRANGE' end
  for set, range in pairs(sets) do
    postpone(redis.call(range, q .. set, 0, -1))
    redis.call('DEL', q .. set)
  end
