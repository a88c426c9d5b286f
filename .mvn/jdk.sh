# Sourced by ./regent, .ci/run and the scripts in bench/, so that all of them use the same JDK.
# shellcheck shell=bash

# Sets JAVA_HOME to a JDK 21 or later: JAVA_HOME itself, the one on the PATH, or one in a usual installation directory.
find_jdk() {
  is_usable_jdk "${JAVA_HOME-}" && return
  local candidate
  for candidate in "$(java -XshowSettings:properties -version 2>&1 | sed -n 's/.*java\.home = //p')" \
    /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /opt/java/* "${HOME-}"/.sdkman/candidates/java/* "${HOME-}"/.jdks/*; do
    if is_usable_jdk "$candidate"; then
      export JAVA_HOME=$candidate
      return 0
    fi
  done
  echo "regent: no JDK 21 or later was found. Install one, or set JAVA_HOME." >&2
  return 3
}

is_usable_jdk() { # is_usable_jdk DIRECTORY
  local major
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return
  major=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
  [ "${major:-0}" -ge 21 ]
}
