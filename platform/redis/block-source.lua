-- Blocks a source, unless it was recently admitted or another process has changed its block.
--
-- KEYS[1]: hash of blocks
-- KEYS[2]: sorted set of block history expiry times
-- KEYS[3]: stream of changes
-- KEYS[4]: the source's admission marker
-- ARGV[1]: source
-- ARGV[2]: expected block, "" for none
-- ARGV[3]: new block
-- ARGV[4]: when its history expires, Unix milliseconds
-- ARGV[5]: now, Unix milliseconds
-- ARGV[6]: change entry for the stream
-- ARGV[7]: maximum number of blocks
-- ARGV[8]: approximate maximum length of the stream
--
-- Returns "blocked", or without writing "admitted" or "changed".

local EVICTION_BATCH = 100

if redis.call('EXISTS', KEYS[4]) == 1 then
  return 'admitted'
end
if (redis.call('HGET', KEYS[1], ARGV[1]) or '') ~= ARGV[2] then
  return 'changed'
end

local function evict(sources)
  for _, source in ipairs(sources) do
    redis.call('HDEL', KEYS[1], source)
    redis.call('ZREM', KEYS[2], source)
  end
end
evict(redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', ARGV[5], 'LIMIT', 0, EVICTION_BATCH))
if redis.call('ZCARD', KEYS[2]) >= tonumber(ARGV[7]) then
  evict(redis.call('ZRANGE', KEYS[2], 0, 0))
end

redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
redis.call('ZADD', KEYS[2], ARGV[4], ARGV[1])
redis.call('XADD', KEYS[3], 'MAXLEN', '~', ARGV[8], '*', 'block', ARGV[6])
return 'blocked'
