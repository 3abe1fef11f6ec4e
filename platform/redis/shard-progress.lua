-- Reads who owns each shard, and how far its detection has come.
--
-- KEYS     for each shard, its lease, its checkpoint and its readings stream
-- ARGV[1]  the checkpoint's field with the id of the last evaluated entry
--
-- Returns, for each shard, the lease's owner and expiry, and the id and the last field of the oldest unevaluated entry.

local shards = {}
for shard = 1, #KEYS / 3 do
  local lease, checkpoint, stream = unpack(KEYS, 3 * shard - 2, 3 * shard)
  local held = redis.call('HMGET', lease, 'owner', 'until')
  local position = redis.call('HGET', checkpoint, ARGV[1]) or '0'
  local entry = redis.call('XRANGE', stream, '(' .. position, '+', 'COUNT', 1)[1]
  local oldest = entry and { entry[1], { unpack(entry[2], #entry[2] - 1) } } or false
  shards[shard] = { held[1], held[2], oldest }
end
return shards
