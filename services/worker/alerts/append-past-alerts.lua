#!lua flags=allow-oom
-- Appends past alerts, deduplicated by id: a replay after a crash or a repeated upload yields the same ids. Runs even
-- when Redis is out of memory, because the log is trimmed only after evaluation.
--
-- KEYS[1] past alert stream, KEYS[2] sorted set of their ids, scored by Unix milliseconds
-- ARGV[1] entry field name, ARGV[2] deduplication window in milliseconds, then pairs of id and entry

local now = tonumber(redis.call('TIME')[1]) * 1000
redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', now - tonumber(ARGV[2]))
for i = 3, #ARGV, 2 do
  if redis.call('ZADD', KEYS[2], 'NX', now, ARGV[i]) == 1 then
    redis.call('XADD', KEYS[1], '*', ARGV[1], ARGV[i + 1])
  end
end
