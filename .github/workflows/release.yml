# This workflow has not run yet.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  release-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      # The tests of the image, of systemd and of LAN access make namespaces and mounts, and are skipped where they cannot.
      options: --init --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests read files of earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/release

  upstream-binding:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # The binding needs glibc 2.38, which Debian has from 13 on.
    container:
      image: node:26-trixie
      options: --init
    env:
      UWS_ARCHIVE: https://github.com/uNetworking/uWebSockets.js/archive/refs/tags/v20.71.0.tar.gz
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: npm run build
      - run: npm install --no-save --ignore-scripts --allow-remote=all "uWebSockets.js-upstream@$UWS_ARCHIVE"
      - name: Run the HTTP and WebSocket tests, which fail if the upstream release does not load
        run: npm run test:release -- platform/native-server

  try-images:
    needs: [ci, release-tests]
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: echo "TELLTALE_IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_ENV"
      - run: .ci/try-compose
      - name: Push the images that passed, tagged with the commit and the architecture
        env:
          TOKEN: ${{ github.token }}
          TAG: ${{ github.sha }}-${{ matrix.arch }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          for image in "$TELLTALE_IMAGE" "$TELLTALE_IMAGE-postgres"; do
            docker tag "$image:trial" "$image:$TAG"
            docker push "$image:$TAG"
          done

  release:
    needs: [upstream-binding, try-images]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/build-release "${GITHUB_REF_NAME#v}"
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: >-
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Telltale ${GITHUB_REF_NAME#v}"
          --notes-file release/notes.md release/*.tgz release/*.zip release/SHA256SUMS

  publish-images:
    # That job has checked the tag against the package's version.
    needs: release
    strategy:
      fail-fast: false
      matrix:
        suffix: ['', -postgres]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      packages: write
      id-token: write
      attestations: write
    steps:
      - name: Join the architectures
        id: index
        env:
          TOKEN: ${{ github.token }}
          SUFFIX: ${{ matrix.suffix }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          image="ghcr.io/${GITHUB_REPOSITORY,,}$SUFFIX"
          docker buildx imagetools create --tag "$image:$GITHUB_SHA" "$image:$GITHUB_SHA"-{amd64,arm64}
          digest=$(docker buildx imagetools inspect "$image:$GITHUB_SHA" --format '{{json .Manifest}}' | jq -er .digest)
          printf 'image=%s\ndigest=%s\n' "$image" "$digest" >> "$GITHUB_OUTPUT"
      - name: Attest the provenance
        uses: actions/attest@v4
        with:
          subject-name: ${{ steps.index.outputs.image }}
          subject-digest: ${{ steps.index.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - name: Tag the attested image with the version
        env:
          IMAGE: ${{ steps.index.outputs.image }}
          DIGEST: ${{ steps.index.outputs.digest }}
        run: docker buildx imagetools create --tag "$IMAGE:${GITHUB_REF_NAME#v}" "$IMAGE@$DIGEST"
