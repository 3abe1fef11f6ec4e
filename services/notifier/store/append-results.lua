#!lua flags=allow-oom
-- Appends send results. A script, because a plain XADD is refused while Redis is full.
--
-- KEYS[1] results
-- ARGV[1] JSON array

return redis.call('XADD', KEYS[1], '*', 'results', ARGV[1])
