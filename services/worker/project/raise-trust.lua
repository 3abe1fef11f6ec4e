-- Raises a shard's trust version. Never lowers it, so that a stalled projector cannot undo a newer one.
--
-- KEYS[1] the shard's trust version
-- ARGV[1] new version
-- ARGV[2] "1" to set it unconditionally, after the registry was restored to an older version
--
-- Returns 1 if the version was set.

if ARGV[2] ~= '1' and tonumber(redis.call('GET', KEYS[1]) or '0') >= tonumber(ARGV[1]) then
  return 0
end
redis.call('SET', KEYS[1], ARGV[1])
return 1
