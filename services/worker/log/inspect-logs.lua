#!lua flags=no-writes
-- Reads the epoch and a consumer group's backlog for several shards.
--
-- KEYS     per shard: its readings stream and its epoch key
-- ARGV[1]  consumer group
-- ARGV[2..] shard numbers, echoed in the reply
--
-- Returns {shard, epoch, backlog} per shard. The epoch is nil if missing; the backlog is -1 without the stream or
-- group.

local function waiting_in(stream)
  if redis.call('EXISTS', stream) == 0 then
    return -1
  end
  for _, flat in ipairs(redis.call('XINFO', 'GROUPS', stream)) do
    local info = {}
    for i = 1, #flat, 2 do
      info[flat[i]] = flat[i + 1]
    end
    if info['name'] == ARGV[1] then
      return info['pending'] + (info['lag'] or 0)
    end
  end
  return -1
end

local states = {}
for at = 1, #KEYS, 2 do
  states[#states + 1] = { ARGV[(at + 3) / 2], redis.call('GET', KEYS[at + 1]), waiting_in(KEYS[at]) }
end
return states
