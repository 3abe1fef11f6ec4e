#!lua flags=allow-oom
-- Atomically writes a dead letter and acknowledges its log entry, at most once per entry. Runs even when Redis is out
-- of memory, or the entry would block the log forever.
--
-- KEYS[1]  dead-letter stream, KEYS[2] readings stream of the same shard
-- ARGV[1]  consumer group, ARGV[2] entry id, then the dead letter's fields
--
-- Returns 1, or 0 if the entry was already acknowledged. If XADD fails, the entry stays pending.

local pending = redis.call('XPENDING', KEYS[2], ARGV[1], ARGV[2], ARGV[2], 1)
if #pending == 0 then
  return 0
end
redis.call('XADD', KEYS[1], '*', unpack(ARGV, 3))
redis.call('XACK', KEYS[2], ARGV[1], ARGV[2])
return 1
