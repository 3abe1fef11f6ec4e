-- Adds one process's rate-limit usage to the GCRA state shared by all processes (core/limits/gcra.ts).
--
-- KEYS[i]: state of a device or address: one theoretical arrival time per policy, in Unix microseconds, separated by
-- spaces; then the time of the write, negated to tell it from an arrival time
-- ARGV: per key, the number of policies, then the usage of each in microseconds
--
-- Returns the new theoretical arrival time for each key and policy, in microseconds from now.

-- Skip the AOF and replication. A Redis restart merely resets all allowances.
redis.set_repl(redis.REPL_NONE)

-- Expiries are still written to the AOF, so use a TTL long enough that an active sender's state never expires.
local MIN_TTL_MS = 60000

local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000000 + tonumber(time[2])

local out = {}
local at = 1
for i, key in ipairs(KEYS) do
  local policies = tonumber(ARGV[at])
  local stored = redis.call('GET', key) or ''
  local state = string.gmatch(stored, '%S+')
  -- The arrival times move back with the clock.
  local written = tonumber(string.match(stored, ' %-(%d+)$') or '')
  local set_back = math.max(0, (written or now) - now)
  local arrivals, latest = {}, now
  for p = 1, policies do
    local before = tonumber(state() or '0') - set_back
    local arrival = math.max(before, now) + tonumber(ARGV[at + p])
    latest = math.max(latest, arrival)
    arrivals[p] = string.format('%.0f', arrival)
    out[#out + 1] = arrival - now
  end
  local ttl_ms = math.max(MIN_TTL_MS, math.ceil((latest - now) / 1000))
  redis.call('SET', key, table.concat(arrivals, ' ') .. string.format(' -%.0f', now), 'PX', ttl_ms)
  at = at + 1 + policies
end
return out
