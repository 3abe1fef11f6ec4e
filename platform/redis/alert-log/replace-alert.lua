#!lua flags=allow-oom
-- Replaces an alert's state and record by compare-and-set. Returns 1, or 0 if the state has changed.
--
-- KEYS: the hashes of alert states and of alert records
-- ARGV: the alert's hash field, the expected state, the new state, the new record

if redis.call('HGET', KEYS[1], ARGV[1]) ~= ARGV[2] then
  return 0
end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
redis.call('HSET', KEYS[2], ARGV[1], ARGV[4])
return 1
