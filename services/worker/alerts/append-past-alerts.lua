#!lua flags=allow-oom
-- Appends past alerts, each only once: a replay after a crash, or a repeated upload, finds the same ids.
-- Also while Redis is full: what is not evaluated is not deleted from the log.
--
-- KEYS[1] stream of past alerts, KEYS[2] sorted set of their ids by Unix milliseconds
-- ARGV[1] field of an entry, ARGV[2] milliseconds for which an id is remembered, then id and entry in turn

local now = tonumber(redis.call('TIME')[1]) * 1000
redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', now - tonumber(ARGV[2]))
for i = 3, #ARGV, 2 do
  if redis.call('ZADD', KEYS[2], 'NX', now, ARGV[i]) == 1 then
    redis.call('XADD', KEYS[1], '*', ARGV[1], ARGV[i + 1])
  end
end
