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

# Downloads from one Debian release, whichever release this machine has, and unpacks the files into a directory.
unpack() ( # unpack DIRECTORY RELEASE deb|deb-src PACKAGE…
  command -v apt-get >/dev/null || { echo "regent: these tests need apt-get to download Debian's ${*:4}." >&2 && exit 3; }
  target=$1 release=$2 kind=$3 work=$(mktemp -d)
  shift 3
  trap 'rm -r "$work"' EXIT
  mkdir -p "$target" "$work/lists" "$work/cache/archives/partial"
  cd "$work" || exit
  echo "$kind [signed-by=$keyring] $(mirror) $release main" >release.list
  apt=(apt-get -qq -o "Dir::Etc::sourcelist=$work/release.list" -o Dir::Etc::sourceparts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root)
  "${apt[@]}" update || exit
  if [ "$kind" = deb-src ]; then
    "${apt[@]}" source --download-only "$@" && tar -x --strip-components=1 -C "$target" -f ./*.orig.tar.*
  else
    "${apt[@]}" download "$@" && printf '%s\n' ./*.deb | xargs -I {} dpkg -x {} "$target"
  fi
)

unpack_trixie() { unpack "$1" trixie deb "${@:2}"; } # unpack_trixie DIRECTORY PACKAGE…

unpack_source() { unpack "$1" "$2" deb-src "$3"; } # unpack_source DIRECTORY RELEASE PACKAGE
