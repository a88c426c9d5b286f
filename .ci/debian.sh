# Sourced by the scripts in this folder to get programs from Debian's archive.
# shellcheck shell=bash

keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Prints the archive that this machine's apt uses.
mirror() {
  local sites
  # shellcheck disable=SC2016 # apt expands it.
  sites=$(apt-get indextargets --format '$(SITE)' 'Created-By: Packages')
  grep -m 1 '/debian/*$' <<<"$sites" || echo http://deb.debian.org/debian
}

install_packages() {
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# Downloads packages of Debian 13 or their sources, also on Debian 12, and unpacks the files into a directory.
# SUITE selects another release, and ARCHITECTURE another processor.
unpack() ( # unpack deb|deb-src DIRECTORY PACKAGE…
  command -v apt-get >/dev/null || { echo "regent: these tests need apt-get to download Debian's ${*:3}." >&2 && exit 3; }
  kind=$1 target=$2 work=$(mktemp -d)
  shift 2
  trap 'rm -r "$work"' EXIT
  mkdir -p "$target" "$work/lists" "$work/cache/archives/partial"
  cd "$work" || exit
  echo "$kind [signed-by=$keyring] $(mirror) ${SUITE:-trixie} main" >trixie.list
  apt=(apt-get -qq -o "Dir::Etc::sourcelist=$work/trixie.list" -o Dir::Etc::sourceparts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root)
  [ -z "${ARCHITECTURE-}" ] || apt+=(-o "APT::Architecture=$ARCHITECTURE" -o "APT::Architectures=$ARCHITECTURE")
  "${apt[@]}" -o Acquire::Languages=none update || exit
  if [ "$kind" = deb-src ]; then
    "${apt[@]}" source --download-only "$@" && tar -x --strip-components=1 -C "$target" -f ./*.orig.tar.*
  else
    "${apt[@]}" download "$@" && printf '%s\n' ./*.deb | xargs -I {} dpkg -x {} "$target"
  fi
)
