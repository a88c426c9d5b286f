# Sourced by ./regent test, in the top directory. Each function require_NAME installs one requirement of the tests
# unless it is present, or names what is missing. Programs that need not be installed system-wide go to target/.
# shellcheck shell=bash
# shellcheck source=.ci/debian.sh
source .ci/debian.sh
source .mvn/jdk.sh

require() { # require NAME…
  local name
  for name; do
    "require_$name" || return
  done
}

missing() { # missing REQUIREMENT
  echo "regent: these tests need $1." >&2
  return 3
}

can_install() { [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; }

debian_packages() { # debian_packages PACKAGE…
  if dpkg --status "$@" >/dev/null 2>&1; then
    return
  fi
  can_install || missing "Debian's packages $*: install them, or run this command as root" || return
  install_packages "$@"
}

conda_packages() { # conda_packages FOLDER PACKAGE=VERSION…
  ! compgen -G "$1/conda-meta/${2%=*}-*.json" >/dev/null || return 0
  command -v micromamba >/dev/null || missing "${*:2} from conda-forge: install micromamba" || return
  micromamba create -yq -p "$PWD/$1" --override-channels -c conda-forge "${@:2}"
}

# Unpacks a program of Debian 13 with its own C library, so that it also runs on Debian 12.
trixie_program() { # trixie_program WRAPPER PACKAGE…
  local root=$PWD/target/tools/$2 loader
  [ ! -x "$1" ] || return 0
  unpack deb "$root" "${@:2}" libc6 || return
  loader=$(echo "$root"/usr/lib/*-linux-gnu/ld-linux*.so.*)
  mkdir -p "${1%/*}"
  printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$loader" "${loader%/*}" "$root/usr/sbin/${1##*/}" >"$1"
  chmod +x "$1"
}

# Maven checks the format only when it runs on Java 21 or later itself, so JAVA_HOME must point there.
require_maven() {
  command -v mvn >/dev/null || debian_packages maven || return
  if ! find_jdk 2>/dev/null && can_install; then
    install_packages openjdk-25-jdk-headless || install_packages openjdk-21-jdk-headless || true
  fi
  find_jdk
}

# The tests of the fence and of the virtual IP use the machine's own programs.
require_firewall() { { command -v nft && command -v ip; } >/dev/null || debian_packages nftables iproute2; }

require_faketime() { debian_packages libfaketime; }

# The engine outlives the tests, so it must not inherit a TMPDIR that .ci/run deletes: every docker exec would then fail.
require_docker() {
  if ! { docker info && docker compose version && docker image inspect debian:trixie-slim; } >/dev/null 2>&1; then
    if [ -x ../shared/bin/docker-engine ]; then
      env -u TMPDIR ../shared/bin/docker-engine || return
    elif can_install; then
      env -u TMPDIR .ci/engine || return
    else
      { docker compose version && docker pull debian:trixie-slim; } >/dev/null 2>&1 ||
        missing "a running Docker engine with Compose, and the image debian:trixie-slim" || return
    fi
  fi
  # The image's build must trust the same additional certificate authorities as this machine.
  local files=(/usr/local/share/ca-certificates/*.crt)
  if [ -z "${EXTRA_CA:-}" ] && [ -s "${files[0]}" ]; then
    export EXTRA_CA=$PWD/target/extra-ca.crt
    mkdir -p target
    awk 1 "${files[@]}" >"$EXTRA_CA" # Unlike cat, awk adds a missing final newline.
  fi
}

require_bookworm() {
  docker image inspect debian:bookworm-slim >/dev/null 2>&1 && return
  if can_install; then .ci/engine bookworm; else docker pull debian:bookworm-slim; fi
}

# The machine's own PostgreSQL is the default, and some tests ask for a specific major version.
require_postgres() {
  local version
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || debian_packages postgresql || return
  for version in 15 16 17 18; do
    conda_packages target/postgresql/$version postgresql=$version || return
  done
}

# conda-forge has no PostgreSQL 19, and Maven's lacks most programs. Debian's needs the C library of Debian unstable.
require_newest_postgres() {
  local root=$PWD/target/postgresql/19 libraries program
  [ ! -e "$root/bin" ] || return 0
  debian_packages patchelf && SUITE=experimental unpack deb "$root" postgresql-19 postgresql-client-19 libpq5 &&
    SUITE=sid unpack deb "$root" libc6 libstdc++6 libicu78 libldap2 libnuma1 libreadline8t64 libssl3t64 liburing2 libxml2-16 || return
  libraries=$(echo "$root"/usr/lib/*-linux-gnu)
  for program in "$root"/usr/lib/postgresql/19/bin/*; do
    patchelf --set-interpreter "$(echo "$libraries"/ld-linux*.so.*)" --force-rpath --set-rpath "$libraries" "$program" || return
  done
  ln -s usr/lib/postgresql/19/bin "$root/bin"
}

# The pooler's tests need the image's PgBouncer.
require_pgbouncer() {
  trixie_program target/tools/bin/pgbouncer pgbouncer libssl3t64 libevent-2.1-7t64 libcares2 libsystemd0 libcap2 libzstd1 zlib1g
}

# The backup tests need the image's pgBackRest, because Debian 12's supports no PostgreSQL after 15. It runs on both releases.
require_pgbackrest() {
  local root=$PWD/target/tools/pgbackrest program=target/tools/bin/pgbackrest
  if ! [ -x $program ]; then
    unpack deb "$root" pgbackrest || return
    install -D "$root/usr/bin/pgbackrest" $program
  fi
  $program version >/dev/null 2>&1 || debian_packages libpq5 libssh2-1 libxml2
}

# The newest pgBackRest is in Debian unstable. It starts its workers by its own name, so the wrapper passes that on.
require_newest_pgbackrest() {
  local root=$PWD/target/tools/newest-pgbackrest loader
  if ! [ -x "$root/bin/pgbackrest" ]; then
    require_pgbackrest && debian_packages libsystemd0 && SUITE=sid unpack deb "$root" pgbackrest libxml2-16 libc6 || return
    loader=$(echo "$root"/usr/lib/*-linux-gnu/ld-linux*.so.*)
    mkdir -p "$root/bin"
    printf '#!/bin/sh\nexec "%s" --library-path "%s" --argv0 "%s" "%s" "$@"\n' \
      "$loader" "${loader%/*}" "$root/bin/pgbackrest" "$root/usr/bin/pgbackrest" >"$root/bin/pgbackrest"
    chmod +x "$root/bin/pgbackrest"
  fi
}

# Only the areas that ask for the image's nft get it, so that the other tests still cover the machine's own version.
require_nft() {
  trixie_program target/tools/nft/nft nftables libnftables1 libnftnl11 libmnl0 libxtables12 libjansson4 libgmp10 libedit2 \
    libtinfo6 libbsd0 libmd0 && PATH=$PWD/target/tools/nft:$PATH
}

# The kernel of Debian 11, and the programs with which .ci/guest boots it.
require_kernels() {
  local guests=$PWD/target/tools/guests
  debian_packages qemu-system-x86 kmod || return
  [ -x "$guests/busybox/bin/busybox" ] || SUITE=bookworm unpack deb "$guests/busybox" busybox-static || return
  ! compgen -G "$guests/bullseye/lib/modules/*/modules.dep" >/dev/null || return 0
  SUITE=bullseye unpack deb "$guests/bullseye" '?reverse-depends(?exact-name(linux-image-amd64))' &&
    /usr/sbin/depmod -b "$guests/bullseye" "$(basename "$guests"/bullseye/lib/modules/*)"
}

# Debian 13 has promtool in a package of its own, which does not start a Prometheus server.
require_promtool() {
  local root=$PWD/target/tools/promtool program=target/tools/bin/promtool
  [ ! -x $program ] || return 0
  unpack deb "$root" promtool && install -D "$root/usr/bin/promtool" $program
}

require_seaweedfs() {
  conda_packages target/tools/seaweedfs seaweedfs=4.18 && PATH=$PWD/target/tools/seaweedfs/bin:$PATH
}

# Unlike an installation, this starts no SSH server. Debian 12's sshd is a single program, which also runs on Debian 13.
# With nss_wrapper, the tests define the server's user in their own files, and need no account on this machine.
require_openssh() {
  local root=$PWD/target/tools/openssh libraries
  if ! [ -x "$root/wrappers/test-sshd" ]; then
    SUITE=bookworm unpack deb "$root" openssh-server openssh-client libwrap0 libnsl2 libnss-wrapper || return
    libraries=$(echo "$root"/usr/lib/*-linux-gnu)
    install -D "$root/usr/bin/ssh-keygen" "$root/wrappers/ssh-keygen"
    printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" LD_PRELOAD=libnss_wrapper.so exec "%s" "$@"\n' "$libraries" "$root/usr/sbin/sshd" \
      >"$root/wrappers/test-sshd"
    chmod +x "$root/wrappers/test-sshd"
  fi
  PATH=$root/wrappers:$PATH
}

# Microsoft's emulator of Azure Storage. Version 3.37 needs a newer Node.js than Debian has.
require_azurite() {
  local root=$PWD/target/tools/azurite
  { command -v npm && command -v curl; } >/dev/null || debian_packages npm curl || return
  [ -x "$root/node_modules/.bin/azurite-blob" ] ||
    npm install --prefix "$root" --ignore-scripts --no-audit --no-fund --silent azurite@3.35.0 || return
  PATH=$PATH:$root/node_modules/.bin
}

require_applications() { playground/src/test/applications/install all; }

require_debian_tools() {
  local newest
  newest=$(find /usr/lib/postgresql -mindepth 1 -maxdepth 1 -printf '%f\n' | sort -n | tail -n 1)
  debian_packages barman pgbadger "postgresql-$newest-cron"
}

# conda-forge has no pg_cron, so this builds it from the source in Debian 13.
require_extensions() {
  local version folder
  for version in 15 17 18; do
    folder=target/postgresql-extensions/$version
    [ ! -e $folder/lib/pg_cron.so ] || continue
    { command -v make && command -v cc; } >/dev/null || debian_packages make gcc libc6-dev || return
    conda_packages $folder postgresql=$version pgvector && unpack deb-src "$PWD/$folder/pg_cron" pg-cron || return
    # That source is older than PostgreSQL 18, which removed this argument.
    [ $version -lt 18 ] || sed -i '/PortalRun(/s/isTopLevel, true,/isTopLevel,/' $folder/pg_cron/src/pg_cron.c
    # conda-forge's headers expect this file, which current C libraries have merged into locale.h.
    echo '#include <locale.h>' >$folder/pg_cron/include/xlocale.h
    make --silent -C $folder/pg_cron install PG_CONFIG="$PWD/$folder/bin/pg_config" CC=cc \
      CFLAGS="-fPIC -fwrapv -fno-strict-aliasing" with_llvm=no || return
  done
}

require_loop_devices() {
  [ -w /dev/loop-control ] || missing "root and a kernel with loop devices" || return
  debian_packages e2fsprogs mount xfsprogs
}

require_release_tools() { debian_packages jq gnupg; }

require_mkdocs() { debian_packages mkdocs python3-pymdownx; }

# Debian has no actionlint.
require_linters() {
  debian_packages shellcheck && conda_packages target/tools/actionlint actionlint=1.7.12 && PATH=$PWD/target/tools/actionlint/bin:$PATH
}
