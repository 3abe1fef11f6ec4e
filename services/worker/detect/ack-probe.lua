#!lua flags=allow-oom
-- Passes a proof on, by contracts/redis/probe-device.ts. Also while Redis is full, and where the user may not publish on its channel: whatever
-- fails here keeps the readings behind it from rules.
--
-- KEYS[1]  the last proof that detection has seen
-- ARGV[1]  its nonce
-- ARGV[2]  seconds for which it is kept
-- ARGV[3]  channel of proofs
--
-- Returns nothing.

redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
redis.pcall('PUBLISH', ARGV[3], ARGV[1])
