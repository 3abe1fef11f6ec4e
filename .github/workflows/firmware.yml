# This workflow has not run yet.
name: Firmware

on:
  push:
    branches: [main]
    paths: [clients/arduino/**, clients/c/**, console/build/downloads.ts, .github/workflows/firmware.yml]
  pull_request:
    paths: [clients/arduino/**, clients/c/**, console/build/downloads.ts, .github/workflows/firmware.yml]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        idf: [v5.3, v5.5.5]
        target: [esp32c3, esp32]
    container: espressif/idf:${{ matrix.idf }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Build the seismic node, which fails if it does not fit a slot
        shell: bash
        working-directory: clients/c/ports/esp-idf/seismic-node
        env:
          IDF_TARGET: ${{ matrix.target }}
        run: |
          # shellcheck source=/dev/null
          . "$IDF_PATH/export.sh"
          idf.py build size

  arduino:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        core: [2.0.17, 3.3.0]
        board: [esp32c3, esp32]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: arduino/setup-arduino-cli@v2
        with:
          repo-token: ${{ github.token }}
      - run: npm run build
      - name: Install the ZIP as the IDE does, and build its examples
        env:
          ARDUINO_BOARD_MANAGER_ADDITIONAL_URLS: https://espressif.github.io/arduino-esp32/package_esp32_index.json
          ARDUINO_LIBRARY_ENABLE_UNSAFE_INSTALL: 'true'
          CORE: ${{ matrix.core }}
          BOARD: ${{ matrix.board }}
        run: |
          # The esptool of core 2 needs it.
          sudo apt-get install -y python3-serial
          arduino-cli core update-index
          arduino-cli core install "esp32:esp32@$CORE"
          arduino-cli lib install --zip-path dist/site/downloads/Telltale.zip
          for example in "$HOME"/Arduino/libraries/Telltale/examples/*; do
            arduino-cli compile --fqbn "esp32:esp32:$BOARD" --warnings all "$example"
          done

  platformio:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run build
      - name: Build the examples from the ZIP
        run: |
          pipx install platformio
          unzip -q dist/site/downloads/Telltale.zip -d "$RUNNER_TEMP"
          for example in "$RUNNER_TEMP"/Telltale/examples/*; do
            pio ci --board esp32dev --project-option framework=arduino --lib "$RUNNER_TEMP/Telltale" "$example"
          done
