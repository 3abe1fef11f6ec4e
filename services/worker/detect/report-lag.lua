#!lua flags=allow-oom
-- Reports the detection lag of several shards: the age of the oldest entry that has not been evaluated.
--
-- KEYS     for each shard, its readings stream and its report key (see contracts/redis/detection-lag.ts)
-- ARGV     for each shard, the id of the last evaluated entry, the rest of the report if there is a backlog, and the
--          report's TTL in milliseconds; 0 measures the lag without reporting it
--
-- Returns the lag of each shard in milliseconds.

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local lags = {}
for shard = 1, #KEYS / 2 do
  local stream, report = unpack(KEYS, 2 * shard - 1, 2 * shard)
  local position, rest, ttl = unpack(ARGV, 3 * shard - 2, 3 * shard)
  local entry = redis.call('XRANGE', stream, '(' .. position, '+', 'COUNT', 1)[1]
  local lag = 0
  local oldest = ''
  if entry then
    oldest = ' ' .. entry[1] .. ' ' .. rest
    -- See contracts/redis/entry-time.ts.
    local fields = entry[2]
    local appended = fields[#fields - 1] == 'at' and fields[#fields] or string.match(entry[1], '^%d+')
    lag = math.max(0, now - tonumber(appended))
  end
  if ttl ~= '0' then
    redis.call('SET', report, string.format('%.0f', lag) .. oldest, 'PX', ttl)
  end
  lags[shard] = lag
end
return lags
