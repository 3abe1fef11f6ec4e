-- Marks sources as recently admitted, which exempts them from blocking in all processes.
--
-- KEYS[i]: marker keys
-- ARGV[1]: TTL in milliseconds

-- Skip the AOF and replication: each process remembers its own admissions and reports them again.
redis.set_repl(redis.REPL_NONE)

for _, key in ipairs(KEYS) do
  redis.call('SET', key, '1', 'PX', ARGV[1])
end
return #KEYS
