#!lua flags=allow-oom
-- Claims a job, so that it runs at most once however often the queue delivers it.
--
-- KEYS[1] lease, KEYS[2] log
-- ARGV[1] field of the job, ARGV[2] field of its claim, ARGV[3] claimant
-- ARGV[4] the job's term, which must still hold the lease; "" to revoke a job of any term
--
-- Returns {1, claimant} for a new claim, {0, holder} for an existing one, and {0, ""} if the job cannot be claimed.

local holder = redis.call('HGET', KEYS[2], ARGV[2])
if holder then
  return { 0, holder }
end
if redis.call('HEXISTS', KEYS[2], ARGV[1]) == 0 then
  return { 0, '' }
end
if ARGV[4] ~= '' then
  local lease = redis.call('HMGET', KEYS[1], 'term', 'until')
  local time = redis.call('TIME')
  if lease[1] ~= ARGV[4] or tonumber(lease[2]) <= time[1] * 1000 + time[2] / 1000 then
    return { 0, '' }
  end
end
redis.call('HSET', KEYS[2], ARGV[2], ARGV[3])
return { 1, ARGV[3] }
