#!lua flags=allow-oom
-- Acknowledges a health probe: see contracts/redis/probe-device.ts. Must succeed even when Redis is out of memory or the
-- user may not publish on the channel, because a failure here would hold back the readings that follow.
--
-- KEYS[1]  nonce of the last probe that detection has seen
-- ARGV[1]  the probe's nonce
-- ARGV[2]  TTL in seconds
-- ARGV[3]  channel for acknowledgements

redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
redis.pcall('PUBLISH', ARGV[3], ARGV[1])
