-- Writes one batch of the registry projection, provided that its version is unchanged and no other writer has started
-- since this one.
--
-- KEYS[1]   version
-- KEYS[2]   current writer
-- KEYS[3..] projection hashes
-- ARGV[1]   expected version; "" if there must be none
-- ARGV[2]   new version, or "" if more batches follow
-- ARGV[3]   channel on which the new version is published
-- ARGV[4]   unique id of this write attempt
-- ARGV[5]   "first" for the attempt's first batch, else "next"
-- ARGV[6..] triples: hash index among KEYS[3..], field, value ("" deletes the field)
--
-- Returns 1, or 0 without changes if the version or the writer differs.

if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then
  return 0
end
if ARGV[5] == 'first' then
  redis.call('SET', KEYS[2], ARGV[4])
elseif redis.call('GET', KEYS[2]) ~= ARGV[4] then
  return 0
end
for i = 6, #ARGV, 3 do
  local hash = KEYS[2 + tonumber(ARGV[i])]
  if ARGV[i + 2] == '' then
    redis.call('HDEL', hash, ARGV[i + 1])
  else
    redis.call('HSET', hash, ARGV[i + 1], ARGV[i + 2])
  end
end
if ARGV[2] ~= '' then
  -- Check the permission first: Redis does not roll back a failed script.
  if redis.acl_check_cmd and not redis.acl_check_cmd('PUBLISH', ARGV[3], '') then
    return redis.error_reply('NOPERM this user may not publish on the channel ' .. ARGV[3])
  end
  redis.call('SET', KEYS[1], ARGV[2])
  redis.call('PUBLISH', ARGV[3], ARGV[2])
end
return 1
