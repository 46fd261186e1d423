# A conda environment with the compiler and the libraries for SQL, phantomd and phantomsql.
# docs/start/platforms.md has the commands.
name: phantomdb
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gcc
  - gxx
  - binutils
  - cmake>=3.25
  - ninja
  - make
  - pkg-config
  - python
  - pip
  - perl
  - curl
  - libboost-devel>=1.81
  - range-v3
  - lz4-c
  - zstd
  - openssl
  - icu
  - fmt
  - spdlog>=1.12
  - libxcrypt
  - zlib
  - libzip
  - expat
  - snappy
  - brotli
  - libsqlite
  - cli11
  - libedit
  - libpq
variables:
  PHANTOMDB_CONDA: "1"  # The build then ignores apt and the libraries of the system.
