-- Measures the backlogs of consumer groups.
--
-- KEYS: streams
-- ARGV: the group of each stream
--
-- Returns, for each stream, the number of unread or unacknowledged entries and the age of the oldest in milliseconds,
-- or nil if the stream or group does not exist.

local function find_group(stream, group)
  if redis.call('EXISTS', stream) == 0 then
    return nil
  end
  for _, flat in ipairs(redis.call('XINFO', 'GROUPS', stream)) do
    local info = {}
    for i = 1, #flat, 2 do
      info[flat[i]] = flat[i + 1]
    end
    if info['name'] == group then
      return info
    end
  end
end

local function measure(stream, group)
  local info = find_group(stream, group)
  if not info then
    return false
  end
  local waiting = info['pending'] + (info['lag'] or 0)
  local oldest
  if info['pending'] > 0 then
    oldest = redis.call('XPENDING', stream, group)[2]
  else
    local unread = redis.call('XRANGE', stream, '(' .. info['last-delivered-id'], '+', 'COUNT', 1)[1]
    oldest = unread and unread[1]
  end
  if not oldest then
    return { waiting, 0 }
  end
  local time = redis.call('TIME')
  local now_ms = time[1] * 1000 + math.floor(time[2] / 1000)
  -- See contracts/redis/entry-time.ts.
  local entry = redis.call('XRANGE', stream, oldest, oldest)[1]
  local fields = entry and entry[2] or {}
  local appended = fields[#fields - 1] == 'at' and fields[#fields] or string.match(oldest, '^%d+')
  return { waiting, math.max(0, now_ms - tonumber(appended)) }
end

local backlogs = {}
for index, stream in ipairs(KEYS) do
  backlogs[index] = measure(stream, ARGV[index])
end
return backlogs
