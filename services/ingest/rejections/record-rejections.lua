-- Records rejected messages per device: one entry per problem code, with the latest detail.
--
-- KEYS[1]: hash of device id to its rejections, as JSON
-- KEYS[2]: sorted set of devices, scored by their last rejection in Unix milliseconds
-- ARGV[1]: maximum number of devices to retain
-- ARGV[2]: JSON array of [device, code, detail, time of the last rejection in Unix milliseconds, count, times by metric]
-- ARGV[3]: maximum number of metrics per entry; more are replaced by '*', which stands for any metric

for _, item in ipairs(cjson.decode(ARGV[2])) do
  local device, code, detail, at, count, metrics = unpack(item)
  local json = redis.call('HGET', KEYS[1], device)
  local rejections = json and cjson.decode(json) or {}
  local known
  for _, rejection in ipairs(rejections) do
    if rejection.code == code then
      known = rejection
    end
  end
  if not known then
    known = { code = code, detail = detail, at_ms = at, since_ms = at, count = 0 }
    rejections[#rejections + 1] = known
  end
  known.count = known.count + count
  -- Reports arrive out of order by seconds at most; a larger gap is a step of the clock.
  if at >= known.at_ms or known.at_ms - at > 30000 then
    known.at_ms = at
    known.detail = detail
  end
  if next(metrics) then
    for metric, time in pairs(known.metrics or {}) do
      metrics[metric] = math.min(known.at_ms, math.max(time, metrics[metric] or 0))
    end
    local size = 0
    for _ in pairs(metrics) do
      size = size + 1
    end
    known.metrics = size > tonumber(ARGV[3]) and { ['*'] = known.at_ms } or metrics
  end
  redis.call('HSET', KEYS[1], device, cjson.encode(rejections))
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
