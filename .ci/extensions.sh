#!/usr/bin/env bash
# Installs PostgreSQL 15, 17 and 18 with pgvector and pg_cron in target/postgresql-extensions, for the slow test
# UpgradeRoundTripIT. It needs micromamba, git, make and a C compiler. conda-forge has no pg_cron, so that is built
# from its source. PG_CRON_REPOSITORY can name a local clone.
set -euo pipefail
cd "$(dirname "$0")/.."

root=$PWD/target/postgresql-extensions
for version in 15 17 18; do
  folder=$root/$version
  [ ! -e "$folder/lib/pg_cron.so" ] || continue
  micromamba create -yq -p "$folder" --override-channels -c conda-forge "postgresql=$version" pgvector
  source=$folder/pg_cron
  rm -rf "$source"
  git -c advice.detachedHead=false clone --quiet --branch v1.6.7 \
    "${PG_CRON_REPOSITORY:-https://github.com/citusdata/pg_cron}" "$source"
  # conda-forge's headers expect this file, which current C libraries have merged into locale.h.
  echo '#include <locale.h>' >"$source/include/xlocale.h"
  make --silent -C "$source" install PG_CONFIG="$folder/bin/pg_config" CC=cc \
    CFLAGS="-fPIC -fwrapv -fno-strict-aliasing" with_llvm=no
done
