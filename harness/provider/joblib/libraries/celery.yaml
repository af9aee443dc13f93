# Checked against Celery 5.2 with Redis as its broker, and the source of kombu 5.2 and 5.6: transport/redis.py and
# transport/virtual/exchange.py. A found row is the key of a queue, the option global_keyprefix, and the option sep.
# It has no hurry: a worker waits for the time of a task in its memory, and would run a copy of that task again.
name: Celery
store: redis
# A worker acknowledges a task before it runs, unless the task has acks_late.
loses: true
# A binding is a routing key, a pattern and a queue, with sep between them. The pattern is empty, or ^...$ for a topic.
find: |
  local function split(binding)
    for _, form in ipairs({'\6\22', '([^%w_.-]+)%^.*%$%1', '([^%w_.-]+)%1'}) do
      local sep = binding:match(form)
      if sep then return sep, binding:match('^.*' .. sep:gsub('%W', '%%%0') .. '(.+)$') end
    end
  end
  local found = {}
  for _, key in ipairs(redis.call('KEYS', '*_kombu.binding.*')) do
    if redis.call('TYPE', key).ok == 'set' and not key:find('pidbox$') and not key:find('celeryev$') then
      local prefix = key:match('^(.-)_kombu%.binding%.')
      for _, binding in ipairs(redis.call('SMEMBERS', key)) do
        local sep, queue = split(binding)
        if queue then found[#found + 1] = {prefix .. queue, prefix, sep} end
      end
    end
  end
  return found
records:
  - {name: '{{found}}({{found3}}\d)?', with: [items]}
  - {name: '{{found2}}unacked', with: ['[0-9a-f-]{36}']} # its fields are the tags of deliveries
  - {name: '{{found2}}unacked_index', with: [scores]}
  - {name: '{{found2}}unacked_mutex', with: [value]}
  - {name: '{{found2}}_kombu\.binding\..+', with: [members]}
  - {name: '.+\.reply\.celery\.pidbox({{found3}}\d)?', with: [items]}
  - {name: 'PUBLISH {{found2}}/\d+\.celery(ev|\.pidbox)(/.*)?', with: [body, headers, properties]}
  # Results have a prefix of their own: celery/backends/base.py.
  - {name: '(.+[:_.-])?celery-task(set)?-meta-.+', with: [value]}
  - {name: 'PUBLISH (.+[:_.-])?celery-task(set)?-meta-.+', with: [result]}
steps: '^\w+ ({{found2}}(unacked(_index|_mutex)?$|_kombu\.binding\.)|(\S+[:_.-])?celery-task(set)?-meta-|\S*\.celery\.pidbox)'
# An entry of unacked is a message, its exchange and its routing key. queuesOf follows the bindings, except those of a
# broadcast, which has no routing key and no list.
count: |
  local prefix, sep = ARGV[2], ARGV[3]
  local function queuesOf(exchange, key)
    if type(exchange) ~= 'string' or exchange == '' then return {[prefix .. key] = true} end
    local queues, between = {}, sep:gsub('%W', '%%%0')
    for _, binding in ipairs(key ~= '' and redis.call('SMEMBERS', prefix .. '_kombu.binding.' .. exchange) or {}) do
      local bound, topic, queue = binding:match('^(.-)' .. between .. '(.-)' .. between .. '(.+)$')
      local words = queue and topic ~= '' and bound:gsub('[^%w*#]', '%%%0'):gsub('[*#]', {['*'] = '.-[^.]', ['#'] = '.-'})
      if bound == key or words and key:match('^' .. words .. '$') then queues[prefix .. queue] = true end
    end
    return queues
  end
  local function secondsUntil(eta)
    local y, m, d, h, min, s, zone = eta:match('^(%d+)-(%d+)-(%d+)T(%d+):(%d+):([%d.]+)(.*)')
    local sign, zh, zm = zone:match('([+-])(%d+):(%d+)')
    y, m = y - (tonumber(m) < 3 and 1 or 0), (m + 9) % 12
    local days = y * 365 + math.floor(y / 4) - math.floor(y / 100) + math.floor(y / 400) + math.floor((153 * m + 2) / 5) + d - 719469
    return days * 86400 + h * 3600 + min * 60 + s - (sign and (sign .. 1) * (zh * 3600 + zm * 60) or 0) - redis.call('TIME')[1]
  end
  local waiting, running, later = 0, 0, 0
  for priority = 0, 9 do
    local length = redis.pcall('LLEN', ARGV[1] .. (priority > 0 and sep .. priority or ''))
    waiting = waiting + (tonumber(length) or 0)
  end
  for _, entry in ipairs(redis.call('HVALS', prefix .. 'unacked')) do
    local task = cjson.decode(entry)
    local headers = task[1].headers
    if queuesOf(task[2], task[3])[ARGV[1]] then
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
# As restore_visible does after the visibility timeout. Like 5.2, it takes the list of priority 0: Redis does not show
# which others a worker reads. The message is changed as text, since cjson would turn its empty lists into objects.
release: |
  local prefix, sep = ARGV[2], ARGV[3]
  local function queuesOf(exchange, key)
    if type(exchange) ~= 'string' or exchange == '' then return {[prefix .. key] = true} end
    local queues, between = {}, sep:gsub('%W', '%%%0')
    for _, binding in ipairs(key ~= '' and redis.call('SMEMBERS', prefix .. '_kombu.binding.' .. exchange) or {}) do
      local bound, topic, queue = binding:match('^(.-)' .. between .. '(.-)' .. between .. '(.+)$')
      local words = queue and topic ~= '' and bound:gsub('[^%w*#]', '%%%0'):gsub('[*#]', {['*'] = '.-[^.]', ['#'] = '.-'})
      if bound == key or words and key:match('^' .. words .. '$') then queues[prefix .. queue] = true end
    end
    return queues
  end
  local function mark(object, first) return object .. '"redelivered": true' .. (first == '}' and '' or ', ') .. first end
  local unacked = redis.call('HGETALL', prefix .. 'unacked')
  for i = 1, #unacked, 2 do
    local task, message = cjson.decode(unacked[i + 1]), unacked[i + 1]:match('^%[(.*}), ')
    local queues = queuesOf(task[2], task[3])
    if message and queues[ARGV[1]] then
      message = message:gsub('("headers": {)(.)', mark, 1):gsub('("delivery_info": {)(.)', mark)
      redis.call('HDEL', prefix .. 'unacked', unacked[i])
      redis.call('ZREM', prefix .. 'unacked_index', unacked[i])
      for queue in pairs(queues) do redis.call('RPUSH', queue, message) end
    end
  end
clear: |
  local q, prefix, sep = ARGV[1], ARGV[2], ARGV[3]
  if #redis.call('KEYS', '*_kombu.binding.*') == 0 then return {} end
  local removed = redis.call('DEL', q, prefix .. 'unacked', prefix .. 'unacked_index')
  for priority = 1, 9 do
    if redis.call('TYPE', q .. sep .. priority).ok == 'list' then removed = removed + redis.call('DEL', q .. sep .. priority) end
  end
  return removed > 0 and {1} or {}
