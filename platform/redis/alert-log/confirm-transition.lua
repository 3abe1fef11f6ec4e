#!lua flags=allow-oom
-- Checks that an appended transition is still in the stream; a restart from older data or a failover to a lagging
-- replica can lose it. Also writes, so that a following WAIT covers all earlier writes.
--
-- KEYS[1]: stream of transitions
-- KEYS[2]: hash of the highest fencing tokens
-- ARGV[1]: cursor of the transition
--
-- Returns 1 if present, else 0.

redis.call('HINCRBY', KEYS[2], 'confirmed', 1)
return #redis.call('XRANGE', KEYS[1], ARGV[1], ARGV[1])
