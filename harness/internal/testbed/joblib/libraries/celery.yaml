# Checked against Celery 5.2 with Redis as its broker: kombu/transport/redis.py. A found name is a queue.
# It has no hurry: a worker waits for the time of a task in its memory, and would run a copy of that task again.
name: Celery
store: redis
# A worker acknowledges a task before it runs, unless the task has acks_late.
loses: true
find: |
  local found = {}
  for _, key in ipairs(redis.call('KEYS', '_kombu.binding.*')) do
    if redis.call('TYPE', key).ok == 'set' and not key:find('pidbox$') and not key:find('celeryev$') then
      for _, binding in ipairs(redis.call('SMEMBERS', key)) do
        local queue = binding:match('^.*\6\22.*\6\22(.+)$')
        if queue then found[#found + 1] = {queue} end
      end
    end
  end
  return found
records:
  - {name: '{{found}}(\x06\x16\d)?', with: [items]}
  - {name: unacked, with: ['[0-9a-f-]{36}']} # its fields are the tags of deliveries
  - {name: unacked_index, with: [scores]}
  - {name: 'unacked_mutex|celery-task(set)?-meta-.+', with: [value]}
  - {name: '_kombu\.binding\..+', with: [members]}
  - {name: '.+\.reply\.celery\.pidbox(\x06\x16\d)?', with: [items]}
  - {name: 'PUBLISH celery-task(set)?-meta-.+', with: [result]}
  - {name: 'PUBLISH /\d+\.celery(ev|\.pidbox)(/.*)?', with: [body, headers, properties]}
steps: '^\w+ (unacked(_index|_mutex)?$|_kombu\.binding\.|celery-task(set)?-meta-|\S*\.celery\.pidbox)'
count: |
  local function secondsUntil(eta)
    local y, m, d, h, min, s, zone = eta:match('^(%d+)-(%d+)-(%d+)T(%d+):(%d+):([%d.]+)(.*)')
    local sign, zh, zm = zone:match('([+-])(%d+):(%d+)')
    y, m = y - (tonumber(m) < 3 and 1 or 0), (m + 9) % 12
    local days = y * 365 + math.floor(y / 4) - math.floor(y / 100) + math.floor(y / 400) + math.floor((153 * m + 2) / 5) + d - 719469
    return days * 86400 + h * 3600 + min * 60 + s - (sign and (sign .. 1) * (zh * 3600 + zm * 60) or 0) - redis.call('TIME')[1]
  end
  local waiting, running, later = 0, 0, 0
  for _, priority in ipairs({'', '\6\0223', '\6\0226', '\6\0229'}) do
    local length = redis.pcall('LLEN', ARGV[1] .. priority)
    waiting = waiting + (tonumber(length) or 0)
  end
  for _, entry in ipairs(redis.call('HVALS', 'unacked')) do
    local task = cjson.decode(entry)
    local headers = task[1].headers
    if task[3] == ARGV[1] then
      local due = type(headers.eta) == 'string' and secondsUntil(headers.eta) or 0
      if due <= 0 then
        running = running + 1
      elseif due < 60 or (tonumber(headers.retries) or 0) > 0 then
        waiting = waiting + 1
      else
        later = later + 1
      end
    end
  end
  return {{ARGV[1], waiting, running, 0, later}}
# As restore_visible does after the visibility timeout.
release: |
  local unacked = redis.call('HGETALL', 'unacked')
  for i = 1, #unacked, 2 do
    local message, key = unacked[i + 1]:match('^%[(.*), "[^"]*", "([^"]*)"%]$')
    if key == ARGV[1] then
      redis.call('HDEL', 'unacked', unacked[i])
      redis.call('ZREM', 'unacked_index', unacked[i])
      redis.call('RPUSH', key, message)
    end
  end
clear: |
  local q = ARGV[1]
  if #redis.call('KEYS', '_kombu.binding.*') == 0 then return {} end
  return redis.call('DEL', q, q .. '\6\0223', q .. '\6\0226', q .. '\6\0229', 'unacked', 'unacked_index') > 0 and {1} or {}
