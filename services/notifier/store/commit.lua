#!lua flags=allow-oom
-- Writes one step of the coordinator and renews its lease: all or nothing. Warnings must go out while Redis is full.
--
-- KEYS[1] lease, KEYS[2] log, KEYS[3] history, KEYS[4] results
-- ARGV[1] term, ARGV[2] the revision that it last wrote, ARGV[3] TTL of the lease in milliseconds (0 releases it)
-- ARGV[4] history entry, or ""
-- ARGV[5] id of the last result that was applied, or ""
-- ARGV[6..] field and value for the log; an empty value deletes the field
--
-- Returns 1; or 0 and does nothing if another term has begun, or if Redis was lost or restored.

local lease = redis.call('HMGET', KEYS[1], 'term', 'revision')
if lease[1] ~= ARGV[1] or lease[2] ~= ARGV[2] then
  return 0
end
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', now + ARGV[3]))
redis.call('HINCRBY', KEYS[1], 'revision', 1)
for i = 6, #ARGV, 2 do
  if ARGV[i + 1] == '' then
    redis.call('HDEL', KEYS[2], ARGV[i])
  else
    redis.call('HSET', KEYS[2], ARGV[i], ARGV[i + 1])
  end
end
if ARGV[4] ~= '' then
  redis.call('XADD', KEYS[3], '*', 'history', ARGV[4])
end
if ARGV[5] ~= '' then
  redis.call('XTRIM', KEYS[4], 'MINID', ARGV[5])
  redis.call('XDEL', KEYS[4], ARGV[5])
end
return 1
