#!lua flags=allow-oom
-- Replaces parts of the notifier's directory together, so that no reader sees a route without its channel.
--
-- KEYS[1] directory, KEYS[2] its versions
-- ARGV    triples: part, fingerprint, JSON. An empty fingerprint deletes the part; an empty JSON sets the fingerprint alone.

for i = 1, #ARGV, 3 do
  if ARGV[i + 1] == '' then
    redis.call('HDEL', KEYS[1], ARGV[i])
    redis.call('HDEL', KEYS[2], ARGV[i])
  else
    redis.call('HSET', KEYS[2], ARGV[i], ARGV[i + 1])
    if ARGV[i + 2] ~= '' then
      redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 2])
    end
  end
end
return 1
