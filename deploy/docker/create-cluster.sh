#!/bin/sh
# Forms a Redis Cluster with one replica per master from the given host:port arguments. Leaves an existing cluster alone.
set -eu
REDISCLI_AUTH="$(cat "${SECRETS:-/secrets/redis}/password")"
export REDISCLI_AUTH
first="$1"
if redis-cli -h "${first%:*}" -p "${first##*:}" cluster info | grep -q '^cluster_slots_assigned:16384'; then
  echo 'The cluster already exists.'
  exit 0
fi
redis-cli --cluster create "$@" --cluster-replicas 1 --cluster-yes
