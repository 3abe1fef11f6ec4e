version: 0.8.0
description: Signs readings and sends them to Telltale, with drivers for a seismic node.
license: Apache-2.0
dependencies:
  idf: '>=5.3,<6.0'
files:
  exclude:
    - tests/**/*
    - ports/linux/**/*
    - ports/esp-idf/seismic-node/**/*
