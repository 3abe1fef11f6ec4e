#!lua flags=no-writes
-- Returns {seconds, microseconds} of the node that holds a shard, whose clock assigns the ids of its log entries.
--
-- KEYS[1] any key of the shard

return redis.call('TIME')
