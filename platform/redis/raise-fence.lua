#!lua flags=allow-oom
-- Raises a lease's fencing token, which rejects further writes with older ones. Runs even when Redis is out of memory.
--
-- KEYS[1]: hash of the highest fencing tokens
-- ARGV[1]: lease
-- ARGV[2]: the caller's fencing token
--
-- Returns 1, or 0 if a newer token is already recorded.

local highest = tonumber(redis.call('HGET', KEYS[1], ARGV[1]) or '0')
if tonumber(ARGV[2]) < highest then
  return 0
end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
return 1
