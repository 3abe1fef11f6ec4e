#!lua flags=allow-oom
-- Says how far behind detection is in each of some shards: how old the oldest entry is that rules have not seen.
--
-- KEYS     of each shard its readings stream, and the report, by contracts/redis/detection-lag.ts
-- ARGV[1]  milliseconds for which the reports hold
-- ARGV     then of each shard the id of the last entry that rules have seen, and the rest of the report while a later one waits
--
-- Returns the milliseconds of each shard.

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local lags = {}
for at = 1, #KEYS, 2 do
  local entry = redis.call('XRANGE', KEYS[at], '(' .. ARGV[at + 1], '+', 'COUNT', 1)[1]
  local lag = 0
  local oldest = ''
  if entry then
    oldest = ' ' .. entry[1] .. ' ' .. ARGV[at + 2]
    lag = math.max(0, now - tonumber(string.match(entry[1], '^%d+')))
  end
  redis.call('SET', KEYS[at + 1], string.format('%.0f', lag) .. oldest, 'PX', ARGV[1])
  lags[#lags + 1] = lag
end
return lags
