-- Adds refusals to those of their devices: one for each code of a device, with the detail of the last one.
--
-- KEYS[1]  hash: device to its refusals, by contracts/redis/refusal.ts
-- KEYS[2]  sorted set of the devices by their last refusal, Unix milliseconds
-- ARGV[1]  how many devices are kept
-- ARGV[2]  JSON array of [device, code, detail, Unix milliseconds of the last one, how many]

for _, item in ipairs(cjson.decode(ARGV[2])) do
  local device, code, detail, at, count = unpack(item)
  local json = redis.call('HGET', KEYS[1], device)
  local refusals = json and cjson.decode(json) or {}
  local known
  for _, refusal in ipairs(refusals) do
    if refusal.code == code then
      known = refusal
    end
  end
  if not known then
    known = { code = code, detail = detail, at_ms = at, since_ms = at, count = 0 }
    refusals[#refusals + 1] = known
  end
  known.count = known.count + count
  if at >= known.at_ms then
    known.at_ms = at
    known.detail = detail
  end
  redis.call('HSET', KEYS[1], device, cjson.encode(refusals))
  redis.call('ZADD', KEYS[2], 'GT', at, device)
end

local excess = redis.call('ZCARD', KEYS[2]) - tonumber(ARGV[1])
if excess > 0 then
  local oldest = redis.call('ZPOPMIN', KEYS[2], excess)
  for i = 1, #oldest, 2 do
    redis.call('HDEL', KEYS[1], oldest[i])
  end
end
return redis.status_reply('OK')
