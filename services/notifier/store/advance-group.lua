#!lua flags=allow-oom
-- Moves a consumer group to an entry, keeping its lag right, and drops what an earlier release left pending in it.
--
-- KEYS[1] stream
-- ARGV[1] group, ARGV[2] entry id
--
-- Returns 1, or 0 and does nothing while too many entries follow to count them.

redis.pcall('XGROUP', 'CREATE', KEYS[1], ARGV[1], '0', 'MKSTREAM')
local unread = #redis.call('XRANGE', KEYS[1], '(' .. ARGV[2], '+', 'COUNT', 1000)
if unread == 1000 then
  return 0
end
local info = redis.call('XINFO', 'STREAM', KEYS[1])
for i = 1, #info, 2 do
  if info[i] == 'entries-added' then
    redis.call('XGROUP', 'SETID', KEYS[1], ARGV[1], ARGV[2], 'ENTRIESREAD', string.format('%.0f', info[i + 1] - unread))
  end
end
for _, entry in ipairs(redis.call('XPENDING', KEYS[1], ARGV[1], '-', ARGV[2], 1000)) do
  redis.call('XACK', KEYS[1], ARGV[1], entry[1])
end
return 1
