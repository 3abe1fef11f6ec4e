#!/bin/sh
# Builds deploy/docker/Dockerfile with Buildah, and unpacks the image. No image registry is needed: the base image is a stand-in,
# made of Debian and Node. Run it as root in a mount namespace of its own, so that no mount outlives it.
#
# Usage: build-image.sh <Node installation> <cache folder> <output folder>
# Output: rootfs/, image.json and build.log
set -eu
node="$1" cache="$2" out="$3"
export BUILDAH_ISOLATION=chroot
buildah() { TMPDIR="$cache" command buildah --root "$out/storage" --runroot "$out/run" --storage-driver overlay "$@"; }

base="$(sed -n 's/^FROM \(node:[^ ]*\).*/\1/p' deploy/docker/Dockerfile | sort -u)"
suite="$(echo "$base" | cut -d - -f 2)"
version="$("$node/bin/node" --version)"
case "$base" in
  "node:$(echo "$version" | cut -d . -f 1 | tr -d v)-$suite-slim") ;;
  *) echo "The Dockerfile is based on $base, but $node has Node $version." >&2 && exit 1 ;;
esac

archive="$cache/base-$suite-$version.tar"
if [ ! -e "$archive" ]; then
  echo "Creating a stand-in for $base in $archive..." >&2
  tree="$out/base"
  mmdebstrap --quiet --variant=apt --aptopt='Acquire::Retries "5"' "$suite" "$tree"
  mkdir -p "$tree/opt/node/bin" "$tree/usr/local/lib"
  cp -a "$node/bin/node" "$tree/opt/node/bin/"
  cp -a "$node/lib" "$tree/opt/node/"
  mv "$tree/opt/node/lib/node_modules" "$tree/usr/local/lib/"
  ln -s /opt/node/bin/node "$tree/usr/local/bin/node"
  ln -s ../lib/node_modules/npm/bin/npm-cli.js "$tree/usr/local/bin/npm"
  tar -C "$tree" --numeric-owner -cf "$archive.new" .
  mv "$archive.new" "$archive"
  rm -rf "$tree"
fi

container="$(buildah from scratch)"
tree="$(buildah mount "$container")"
tar -C "$tree" --numeric-owner -xf "$archive"
# npm must trust what this machine trusts, such as a package cache.
cp /etc/ssl/certs/ca-certificates.crt "$tree/opt/node/"
mkdir -p "$tree/root"
echo "cafile=/opt/node/ca-certificates.crt" > "$tree/root/.npmrc"
buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
buildah commit --quiet --rm "$container" "$base" > /dev/null

# As in a clone made with umask 027, other users cannot read the sources. The image must work nevertheless.
context="$out/context"
mkdir "$context"
sed -n 's/^!//p' .dockerignore | tar -c --mode=o= --exclude=node_modules .dockerignore --files-from=- | tar -xp -C "$context"

echo 'Building deploy/docker/Dockerfile with Buildah...' >&2
if ! buildah build --pull-never --file deploy/docker/Dockerfile --tag telltale "$context" > "$out/build.log" 2>&1; then
  tail -n 40 "$out/build.log" >&2
  exit 1
fi
rm -rf "$context"
buildah inspect --type image telltale > "$out/image.json"
container="$(buildah from --pull-never telltale)"
cp -a "$(buildah mount "$container")" "$out/rootfs"
buildah rm "$container" > /dev/null
buildah rmi --all --force > /dev/null
