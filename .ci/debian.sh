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

# Unpacks packages of Debian 13 into a directory without installing them, so that it also works on Debian 12.
unpack_trixie() ( # unpack_trixie DIRECTORY PACKAGE…
  target=$1 work=$(mktemp -d)
  shift
  trap 'rm -r "$work"' EXIT
  mkdir -p "$target" "$work/lists" "$work/cache/archives/partial"
  cd "$work" || exit
  echo "deb [signed-by=$keyring] $(mirror) trixie main" >trixie.list
  apt=(apt-get -qq -o "Dir::Etc::sourcelist=$work/trixie.list" -o Dir::Etc::sourceparts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root)
  "${apt[@]}" update && "${apt[@]}" download "$@" || exit
  for package in ./*.deb; do
    dpkg -x "$package" "$target" || exit
  done
)
