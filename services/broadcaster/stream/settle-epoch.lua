#!lua flags=allow-oom
-- Returns the alert stream's epoch and end. Starts a new epoch if the stream has lost entries that the caller has seen.
--
-- KEYS[1] alert stream, KEYS[2] its epoch
-- ARGV[1] the epoch that the caller knows, or ""
-- ARGV[2], ARGV[3] milliseconds and sequence number of the caller's last cursor
-- ARGV[4] id for a new epoch, if one is needed
-- ARGV[5] "1" if the caller has detected missing entries
--
-- Returns {epoch, last generated id, entries ever added, current length}.

local last, added, length = '0-0', 0, 0
if redis.call('EXISTS', KEYS[1]) == 1 then
  local reply = redis.call('XINFO', 'STREAM', KEYS[1])
  local info = {}
  for i = 1, #reply, 2 do
    info[reply[i]] = reply[i + 1]
  end
  last = info['last-generated-id']
  length = info['length']
  added = info['entries-added'] or 0
end

local epoch = redis.call('GET', KEYS[2])
local ms, sequence = string.match(last, '^(%d+)%-(%d+)$')
ms, sequence = tonumber(ms), tonumber(sequence)
local seen_ms, seen_sequence = tonumber(ARGV[2]), tonumber(ARGV[3])
local is_lost = ms < seen_ms or (ms == seen_ms and sequence < seen_sequence)
if not epoch or (epoch == ARGV[1] and (is_lost or ARGV[5] == '1')) then
  epoch = ARGV[4]
  redis.call('SET', KEYS[2], epoch)
end
return { epoch, last, added, length }
