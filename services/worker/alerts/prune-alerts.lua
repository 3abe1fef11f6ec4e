#!lua flags=allow-oom
-- Compare-and-delete: removes the hash fields that still have the given values.
--
-- KEYS[1] the hash
-- ARGV    field, value, field, value ...
--
-- Returns the number of deleted fields.

local deleted = 0
for i = 1, #ARGV, 2 do
  if redis.call('HGET', KEYS[1], ARGV[i]) == ARGV[i + 1] then
    deleted = deleted + redis.call('HDEL', KEYS[1], ARGV[i])
  end
end
return deleted
