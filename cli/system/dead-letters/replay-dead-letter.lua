-- Puts a dead letter back at the end of its shard's log: both or neither, and once.
--
-- KEYS[1]  stream of dead letters, KEYS[2] stream of readings, both of one shard
-- ARGV[1]  id of the letter, then the names of the fields that an entry of the log has, that of the pack first
--
-- Returns 1, or 0 when there is no such letter.

local letter = redis.call('XRANGE', KEYS[1], ARGV[1], ARGV[1])[1]
if not letter then
  return 0
end
local value_of = {}
for i = 1, #letter[2], 2 do
  value_of[letter[2][i]] = letter[2][i + 1]
end
local entry = { ARGV[2], value_of[ARGV[2]] or '' }
for i = 3, #ARGV do
  if value_of[ARGV[i]] then
    entry[#entry + 1] = ARGV[i]
    entry[#entry + 1] = value_of[ARGV[i]]
  end
end
redis.call('XADD', KEYS[2], '*', unpack(entry))
redis.call('XDEL', KEYS[1], ARGV[1])
return 1
