#!lua flags=allow-oom
-- Appends a trigger, unless its cause is not newer than the last one of its rule and device, as in a replay of the log.
-- Like append-transition.lua, it runs even when Redis is out of memory.
--
-- KEYS[1] trigger stream
-- KEYS[2] hash of the last causes
-- KEYS[3] hash of the highest fencing tokens
-- ARGV[1] field in the hash of causes, <rule>|<device>
-- ARGV[2] milliseconds and ARGV[3] sequence of the causing log entry, ARGV[4] index of the cause within it
-- ARGV[5] the trigger as JSON
-- ARGV[6] the caller's lease, ARGV[7] its fencing token
--
-- Returns {"appended", <id>}, or without appending, {"fenced"} if the lease has a newer token and {"known"} if the cause
-- is not newer.

local highest = tonumber(redis.call('HGET', KEYS[3], ARGV[6]) or '0')
if tonumber(ARGV[7]) < highest then
  return { 'fenced' }
end
local last = redis.call('HGET', KEYS[2], ARGV[1])
if last then
  local ms, sequence, index = string.match(last, '^(%d+)%-(%d+)%-(%d+)$')
  for position, part in ipairs({ ms, sequence, index }) do
    local known, given = tonumber(part), tonumber(ARGV[position + 1])
    if given > known then
      break
    end
    if given < known or position == 3 then
      return { 'known' }
    end
  end
end
redis.call('HSET', KEYS[2], ARGV[1], ARGV[2] .. '-' .. ARGV[3] .. '-' .. ARGV[4])
if tonumber(ARGV[7]) > highest then
  redis.call('HSET', KEYS[3], ARGV[6], ARGV[7])
end
return { 'appended', redis.call('XADD', KEYS[1], '*', 'trigger', ARGV[5]) }
