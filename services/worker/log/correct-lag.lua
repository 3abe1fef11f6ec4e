#!lua flags=allow-oom
-- Repairs a consumer group's entries-read counter. After a restart, Redis 7.0 can leave it permanently too low, which
-- inflates the lag that ingest uses for backpressure.
--
-- KEYS[1]  stream
-- ARGV[1]  consumer group
-- ARGV[2]  maximum number of entries to count; with more unread entries the repair is skipped
--
-- Returns the size of the correction.

local function parse(flat)
  local info = {}
  for i = 1, #flat, 2 do
    info[flat[i]] = flat[i + 1]
  end
  return info
end

if redis.call('EXISTS', KEYS[1]) == 0 then
  return 0
end
local group
for _, flat in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
  local info = parse(flat)
  if info['name'] == ARGV[1] then
    group = info
  end
end
if not group then
  return 0
end
local stream = parse(redis.call('XINFO', 'STREAM', KEYS[1]))
local unread = 0
if group['last-delivered-id'] ~= stream['last-generated-id'] then
  local most = tonumber(ARGV[2])
  -- A small lag can only be slightly wrong, which is not worth counting entries for.
  if group['lag'] and group['lag'] < most then
    return 0
  end
  unread = #redis.call('XRANGE', KEYS[1], '(' .. group['last-delivered-id'], '+', 'COUNT', most)
  if unread == most then
    return 0
  end
end
if group['lag'] == unread then
  return 0
end
redis.call(
  'XGROUP',
  'SETID',
  KEYS[1],
  ARGV[1],
  group['last-delivered-id'],
  'ENTRIESREAD',
  string.format('%.0f', stream['entries-added'] - unread)
)
return group['lag'] and group['lag'] - unread or 0
