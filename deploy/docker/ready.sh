#!/bin/bash
# Succeeds if the service with this admin port is ready, and otherwise prints why not. It uses only Bash's built-in commands: on a
# busy machine, starting Node takes longer than a health check may.
#
# Usage: ready.sh <port>
set -eu
# Below the timeout in docker-compose.yml, so that the health log gives the reason.
patience_s="${PATIENCE_S:-4}"

exec 3<> "/dev/tcp/127.0.0.1/$1"
printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3
# The reply has no NUL, so read always fails: with 1 at its end, and with more after the timeout.
reply=''
read -r -d '' -t "$patience_s" -u 3 reply || [ $? -eq 1 ] || reply="no answer within $patience_s s"
echo "${reply#*$'\r\n\r\n'}"
[[ "$reply" == 'HTTP/1.1 200 '* ]]
