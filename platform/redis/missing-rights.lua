-- Returns the commands that the connection's ACL user may not run. Redis 6 lacks this check, but fails the version
-- check.
--
-- ARGV: commands with their arguments, each a JSON array

local missing = {}
if redis.acl_check_cmd then
  for _, command in ipairs(ARGV) do
    if not redis.acl_check_cmd(unpack(cjson.decode(command))) then
      missing[#missing + 1] = command
    end
  end
end
return missing
