#!/bin/sh
# Runs Mosquitto and sends it SIGHUP when its login files change. This happens here because a container that shared its PID
# namespace would die with it, and Docker would not always restart that container.
set -eu
config="$1"
logins="${LOGINS:-/mosquitto/logins}"

content() { cksum "$logins/passwords" "$logins/acl" 2>/dev/null || true; }

# SIGHUP would kill Mosquitto until it has installed its handler.
catches_hangup() { grep -q '^SigCgt:.*[13579bdf]$' "/proc/$broker/status" 2>/dev/null; }

# Each device needs an open file. Containers may start with a soft limit of 1,024, which Mosquitto does not raise.
ulimit -Sn "$(ulimit -Hn)" || echo "Mosquitto is limited to $(ulimit -Sn) connections: raise the container's nofile limit" >&2

has_logins() { [ -s "$logins/passwords" ] && [ -s "$logins/acl" ]; }
trap 'exit 0' TERM INT
has_logins || echo "Waiting for broker-logins to write $logins. It needs PostgreSQL and Redis." >&2
until has_logins; do sleep 0.5; done

read_content="$(content)"
mosquitto -c "$config" &
broker=$!
trap 'kill -TERM "$broker"' TERM INT
while kill -0 "$broker" 2>/dev/null; do
  sleep 0.5 &
  wait $! || true
  now="$(content)"
  if [ "$now" != "$read_content" ] && catches_hangup && kill -HUP "$broker"; then
    read_content="$now"
  fi
done
wait "$broker"
