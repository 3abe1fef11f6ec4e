#!lua flags=allow-oom
-- Saves detection's checkpoint of a shard. Runs even when Redis is out of memory, because the log cannot be trimmed
-- without checkpoints.
--
-- KEYS[1]  checkpoint hash, KEYS[2] lease hash, KEYS[3...] hashes of counters and sensor health up to the same position
-- ARGV[1]  the caller's fencing token
-- ARGV[2]  name of the position field, ARGV[3] the position, then field/value pairs of changed states. An empty pair
--          switches to the next hash, and an empty value deletes its field
--
-- Returns 1, or 0 without saving if another worker owns the shard or is further ahead.

local function parse(id)
  local ms, sequence = string.match(id, '^(%d+)%-(%d+)$')
  return tonumber(ms or id), tonumber(sequence or '0')
end

if tonumber(redis.call('HGET', KEYS[2], 'token') or '0') > tonumber(ARGV[1]) then
  return 0
end
local ms, sequence = parse(ARGV[3])
local kept_ms, kept_sequence = parse(redis.call('HGET', KEYS[1], ARGV[2]) or '0')
if ms < kept_ms or (ms == kept_ms and sequence < kept_sequence) then
  return 0
end
redis.call('HSET', KEYS[1], ARGV[2], ARGV[3])

-- Consecutive fields share one HSET. `unpack` fails beyond 8,000 values.
local MAX_RUN = 2000
local hash, first = 1, 4
local function save_before(i)
  if first < i then
    redis.call('HSET', KEYS[hash], unpack(ARGV, first, i - 1))
  end
  first = i
end
for i = 4, #ARGV, 2 do
  if ARGV[i + 1] == '' then
    save_before(i)
    first = i + 2
    if ARGV[i] == '' then
      hash = math.max(3, hash + 1)
    else
      redis.call('HDEL', KEYS[hash], ARGV[i])
    end
  elseif i - first >= MAX_RUN then
    save_before(i)
  end
end
save_before(#ARGV + 1)
return 1
