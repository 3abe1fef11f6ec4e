#!lua flags=allow-oom
-- Acquires, renews or releases a lease: one worker's exclusive right to process the keys under a hash tag. Runs even
-- when Redis is out of memory, because without leases the log is never stored and trimmed.
--
-- KEYS     lease hashes: owner, token, until and written (Unix milliseconds, Redis clock)
-- ARGV[1]  worker id
-- ARGV[2]  lease duration in milliseconds; 0 releases the lease
-- ARGV[3]  to acquire: milliseconds for which the lease must have been free; to renew: "";
-- to release: the holder's token, so that a delayed request cannot end a later lease
-- ARGV[4]  to acquire: how many leases may be taken as soon as they are free, whatever ARGV[3] says
--
-- Returns for each lease the fencing token if the worker now holds it, the negated milliseconds until its expiry if
-- another worker holds it, and otherwise 0. Tokens increase even after data loss, because none is less than the current
-- time. An expired lease always gets a new token, even for its previous owner.

local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local lasts = tonumber(ARGV[2])
local wanted = tonumber(ARGV[4] or '0')

local function request(key)
  local owner, token, ends, written = unpack(redis.call('HMGET', key, 'owner', 'token', 'until', 'written'))
  token, ends, written = tonumber(token or '0'), tonumber(ends or '0'), tonumber(written or '0')

  local function expire_at(ms)
    redis.call('HSET', key, 'until', string.format('%.0f', ms), 'written', string.format('%.0f', now))
  end

  -- The expiry moves back with the clock.
  if written > now then
    ends = ends - (written - now)
    expire_at(ends)
  end

  if ends > now then
    if owner ~= ARGV[1] then
      return now - ends
    end
    if lasts == 0 and tonumber(ARGV[3]) ~= token then
      return 0
    end
    if lasts == 0 or ARGV[3] == '' then
      expire_at(now + lasts)
      return lasts > 0 and token or 0
    end
    -- The owner has lost track of its lease: fall through and issue a new token.
  elseif lasts == 0 or ARGV[3] == '' or (wanted <= 0 and now - ends < tonumber(ARGV[3])) then
    return 0
  end
  wanted = wanted - 1
  token = math.max(token + 1, now)
  redis.call('HSET', key, 'owner', ARGV[1], 'token', string.format('%.0f', token))
  expire_at(now + lasts)
  return token
end

local tokens = {}
for at, key in ipairs(KEYS) do
  tokens[at] = request(key)
end
return tokens
