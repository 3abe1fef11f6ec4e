#!lua flags=allow-oom
-- Saves a shard's device presence. Runs even when Redis is out of memory: a failure here would prevent the checkpoint,
-- without which the log cannot be trimmed.
--
-- KEYS[1]  presence hash
-- KEYS[2]  version of the hash, which lets readers skip it while it is unchanged
-- ARGV     field/value pairs; an empty value deletes its field

for i = 1, #ARGV, 2 do
  if ARGV[i + 1] == '' then
    redis.call('HDEL', KEYS[1], ARGV[i])
  else
    redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 1])
  end
end
redis.call('INCR', KEYS[2])
