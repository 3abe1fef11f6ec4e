#!/bin/sh
# Creates an overlay's missing secrets, and records its components and options in its folder "secrets". They are only ever added.
# Run it after "npm run build".
set -eu
usage='Usage: make-secrets.sh small|large [component...] [--host name] [--image name]
         [--database-url url] [--redis-url url] [--ca-file file]'
# In the order in which they must be applied.
known='monitoring mesh mesh-gateway ingress restricted large-storage failover backup managed-postgres managed-redis store-ca'
host_name='([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*'
untagged_image='([a-z0-9.-]+:[0-9]+/)?([a-z0-9._-]+/)*[a-z0-9._-]+'
server='([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]{0,4})?'
after_scheme="://([^/?# ]*@)?$server(,$server)*([/?][^ ]*)?"
redis_url_form="rediss?(\\+sentinel)?$after_scheme"

fail() {
  echo "$1" >&2
  exit 2
}
contains() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac }
require() { printf '%s\n' "$1" | grep -Eqx "$2" || fail "$3"; }

overlay=${1:-}
overlay=${overlay%/}
folder="$(dirname "$0")/overlays/$overlay"
require "$overlay" '[^/]+' "$usage"
[ -f "$folder/kustomization.yaml" ] || fail "$usage"
shift
chosen='' host='' image='' database_url='' redis_url='' ca=''
while [ $# -gt 0 ]; do
  case $1 in
    --host)
      host=${2:-}
      require "$host" "$host_name" '--host needs one lowercase DNS name, without https:// or a port.'
      ;;
    --image)
      image=${2:-}
      require "$image" "$untagged_image" '--image needs a lowercase name without a tag, such as registry.example.org/telltale.'
      ;;
    --database-url)
      database_url=${2:-}
      require "$database_url" "postgres(ql)?$after_scheme" '--database-url needs postgres://user:password@host/database, with the password percent-encoded.'
      ;;
    --redis-url)
      redis_url=${2:-}
      require "$redis_url" "$redis_url_form(,$redis_url_form)*" '--redis-url needs redis://:password@host or rediss://, with the password percent-encoded.'
      ;;
    --ca-file)
      grep -qs -e 'BEGIN CERTIFICATE' -- "${2:-}" || fail '--ca-file needs a readable file with certificates in PEM format.'
      ca=$(sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$2")
      ;;
    -* | managed-* | store-ca) fail "$usage" ;;
    *)
      contains "$known" "$1" || fail "There is no component \"$1\". Choose from: ${known%% managed-*}."
      chosen="$chosen $1"
      shift
      continue
      ;;
  esac
  shift 2
done
cd "$folder"
# These components follow from the options, so that they cannot disagree with the secrets.
if [ -n "$database_url" ] || [ -f secrets/database-url ]; then chosen="$chosen managed-postgres"; fi
if [ -n "$redis_url" ] || [ -f secrets/redis-url ]; then chosen="$chosen managed-redis"; fi
if [ -n "$ca" ] || [ -f secrets/ca.pem ]; then chosen="$chosen store-ca"; fi

if contains "$chosen" failover; then
  [ "$overlay" = large ] || fail '"failover" needs the overlay "large".'
  # Kubernetes refuses to change how an existing StatefulSet starts its pods.
  if [ -f secrets/kustomization.yaml ] || [ -f secrets/token-keys.yaml ]; then
    grep -qs '/failover$' secrets/kustomization.yaml || fail '"failover" needs a new installation: see docs/kubernetes.md.'
  fi
fi
if [ -f secrets/kustomization.yaml ]; then
  chosen="$chosen $(sed -En '/managed-|store-ca/d; s|^ *- .*/components/||p' secrets/kustomization.yaml | tr '\n' ' ')"
elif [ -f secrets/token-keys.yaml ]; then
  # Written by 0.3.0 or earlier, where every installation had both.
  chosen="$chosen monitoring mesh"
elif [ "$overlay" = large ]; then
  chosen="$chosen monitoring mesh mesh-gateway large-storage"
  [ -n "$database_url$redis_url" ] || chosen="$chosen failover"
elif contains "$chosen" mesh; then
  chosen="$chosen mesh-gateway"
else
  chosen="$chosen ingress"
fi
if contains "$chosen" mesh; then
  ! contains "$chosen" ingress || fail 'With a mesh, use "mesh-gateway" instead of "ingress", also in secrets/kustomization.yaml.'
else
  ! contains "$chosen" mesh-gateway || fail '"mesh-gateway" needs the component "mesh".'
fi
[ "$overlay" != small ] || ! contains "$chosen" large-storage || fail '"large-storage" needs the memory of the overlay "large".'
case $chosen in
  *managed-*) ! contains "$chosen" failover || fail '"failover" runs its own PostgreSQL and Redis, so it excludes managed ones.' ;;
esac

node ../../../../dist/scripts/init.js --secrets=secrets --logins=secrets/logins
# save <value> <file>...: keeps the files if there is no new value.
save() {
  value=$1
  shift
  [ -n "$value" ] || return 0
  rm -f "$@"
  for file in "$@"; do (umask 077 && printf '%s' "$value" > "$file"); done
}
save "$host" secrets/host
save "$image" secrets/image
save "$ca" secrets/ca.pem
save "$database_url" secrets/database-url secrets/*/database-url
save "$redis_url" secrets/redis-url secrets/*/redis-url
if contains "$chosen" failover; then
  sentinels=redis-0:26379,redis-1:26379,redis-2:26379
  sed -i.old "s|^redis://:\(.*\)@redis:6379\$|redis+sentinel://:\1@$sentinels/telltale?sentinelPassword=\1|" secrets/*/redis-url
  sed -i.old 's|@postgres:5432/|@postgres-0.postgres:5432,postgres-1.postgres:5432,postgres-2.postgres:5432/|' secrets/*/database-url
  rm -f secrets/*/*-url.old
fi
# One folder for each secret that is shared between pods, or is made of another folder's files.
mkdir -p secrets/service-keys secrets/signing-keys secrets/token-keys
rm -f secrets/service-keys/*
cp -p secrets/api/service-keys/* secrets/service-keys/
cp -pf secrets/tokens/signing-key.json secrets/tokens/jwks.json secrets/signing-keys/
cp -pf secrets/tokens/jwks.json secrets/token-keys/

components=
for name in $known; do
  if contains "$chosen" "$name"; then components="$components $name"; fi
done
contains "$chosen" mesh || components="$components no-mesh"
if contains "$chosen" mesh && contains "$chosen" failover; then components="$components failover-mesh"; fi

# allow_ports <component> <file with its URL>
allow_ports() {
  contains "$chosen" "$1" || return 0
  for port in $(sed -E 's|://[^/]*@|://|g; s|[?&]port=|:|' "$2" | grep -Eo ':[0-9]+([,/?&]|$)' | tr -d ':,/?&' | sort -u); do
    echo "  - target: { kind: NetworkPolicy, name: $1 }"
    echo "    patch: '- { op: add, path: /spec/egress/0/ports/-, value: { port: $port, protocol: TCP } }'"
  done
}
# Prints, as patches, everything that has the example's host name.
print_hosts() {
  for name in api notifier; do
    cat <<PATCH
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: $name }
spec:
  template:
    spec:
      containers: [{ name: $name, env: [{ name: TELLTALE_API_PUBLIC_URL, value: 'https://telltale.example.org' }] }]
PATCH
  done
  for file in ingress/ingress.yaml mesh-gateway/gateway.yaml; do
    contains "$chosen" "${file%/*}" || continue
    echo --- && cat ../../components/public-urls/urls.yaml
    echo --- && cat "../../components/$file"
  done
}
if [ -f secrets/host ]; then print_hosts | sed "s/telltale\.example\.org/$(cat secrets/host)/g" > secrets/hosts.yaml; fi
{
  printf 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\ncomponents:\n'
  for name in $components; do echo "  - ../../../components/$name"; done
  if [ -f secrets/image ]; then
    version=$(sed -n 's/.*name: telltale, newTag: \([^ ]*\).*/\1/p' kustomization.yaml)
    echo 'images:'
    echo "  - { name: telltale, newName: '$(cat secrets/image)', newTag: '$version' }"
    echo "  - { name: telltale-postgres, newName: '$(cat secrets/image)-postgres', newTag: '$version' }"
  fi
  if contains "$chosen" store-ca; then echo 'configMapGenerator: [{ name: store-ca, files: [ca.pem] }]'; fi
  echo 'patches:'
  if contains "$chosen" mesh; then echo '  - path: token-keys.yaml'; fi
  if [ -f secrets/host ]; then echo '  - path: hosts.yaml'; fi
  allow_ports managed-postgres secrets/database-url
  allow_ports managed-redis secrets/redis-url
} > secrets/kustomization.yaml

if contains "$chosen" mesh; then
  cat > secrets/token-keys.yaml <<PATCH
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata: { name: broadcaster }
spec:
  jwtRules:
    - issuer: telltale
      audiences: [telltale-alerts]
      forwardOriginalToken: true
      jwks: '$(tr -d '\n' < secrets/tokens/jwks.json)'
PATCH
fi
echo "Components:$components."
if [ ! -f secrets/host ] && grep -q 'example\.org' ../../base/api.yaml; then
  echo 'The host name is still the example. Run this again with --host before you apply.' >&2
fi
echo "deploy/kubernetes/overlays/$overlay/secrets has all secrets: keep it out of the repository, and back it up."
