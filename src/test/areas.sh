# Sourced by ./regent test and .ci/run, in the top directory. Runs the areas of src/test/areas, and remembers which have passed.
# shellcheck shell=bash

# The results are outside the checkout, so that they survive mvn clean and hold for every clone with the same sources.
results=${XDG_CACHE_HOME:-${HOME-}/.cache}/regent/tests

area_names() { grep -o '^[a-z0-9-]\+' src/test/areas; }

area_column() { # area_column AREA NUMBER
  awk -F ' *[|] *' -v area="$1" -v number="$2" '$1 == area { print $number }' src/test/areas
}

area_classes() { # area_classes AREA
  grep -rlF --include='*IT.java' "@Area(\"$1\")" -- */src | sort
}

# The name of an area's result depends on all files, except those that cannot change it: the classes of other areas, the
# other rows of the table, and the pages that only the core's tests read.
result_file() { # result_file AREA
  local unrelated='IT\.java$|^src/test/areas$|^(README|CONTRIBUTING)\.md$|^docs/evidence'
  [ "$1" != core ] || unrelated='^$'
  [ "$1" != tasks ] || unrelated=${unrelated/README|/} # This area runs commands of the README.
  echo "$results/$1-$({
    declare -f "area_$1"
    { git ls-files --cached --others --exclude-standard | grep -vE "$unrelated"; area_classes "$1"; } | sort -u |
      xargs -d '\n' sha256sum 2>&1
  } | sha256sum | cut -c 1-16)"
}

has_no_skips() { # has_no_skips LOG
  local skipped
  skipped=$(grep -E '[0-9]+:[0-9]+ .* skipped: ' "$1") || return 0
  printf 'These tests were skipped, so the run is incomplete:\n%s\n' "$skipped" >&2
  return 1
}

# Maven builds only the modules that the area needs, and loads only its classes.
test_classes() { # test_classes AREA [MAVEN-OPTION…]
  local classes options=()
  classes=$(area_classes "$1") || { echo "regent: no test has @Area(\"$1\")." >&2 && return 2; }
  [[ $classes != *docker/src/machines/* ]] || options+=(-Pmachines)
  [[ $classes != *docker/src/browser/* ]] || options+=(-Pbrowser)
  rm -f ./*/target/failsafe-reports/failsafe-summary.xml # A module in which no test runs would report its previous failures.
  # shellcheck disable=SC2001 # The pattern applies to each line.
  mvn -B verify -pl "$(cut -d / -f 1 <<<"$classes" | uniq | paste -s -d ,)" -am -Dspotless.check.skip "-Dtests.area=$1" \
    -Dtest=None "-Dit.test=$(sed 's#.*/java/##' <<<"$classes" | paste -s -d ,)" \
    -D{surefire,failsafe}.failIfNoSpecifiedTests=false "${options[@]}" "${@:2}"
}

test_area() ( # test_area AREA [MAVEN-OPTION…]
  log=target/areas/$1.log result=$(result_file "$1") command=$(declare -F "area_$1" || true)
  mkdir -p target/areas "$results"
  rm -f "$result"
  # shellcheck disable=SC2046,SC2086 # The columns must be split into words.
  {
    require $(area_column "$1" 4) && SECONDS=0 && ${command:-test_classes $1} "${@:2}" &&
      printf '%s passed in %d:%02d\n' "$1" $((SECONDS / 60)) $((SECONDS % 60))
  } 2>&1 | tee "$log" && has_no_skips "$log" || exit
  # An option may leave tests out, and an edit during the run may not have been tested.
  if [ $# -eq 1 ] && [ "$result" = "$(result_file "$1")" ]; then
    echo "$(tail -n 1 "$log" | cut -d ' ' -f 2-) on $(date +%F)" >"$result"
  fi
)

list_areas() {
  local area
  printf '%-16s %7s  %s\n' AREA MINUTES CONTENTS
  for area in $(area_names); do
    printf '%-16s %7s  %s\n' "$area" "$(area_column "$area" 3)" "$(area_column "$area" 5)"
  done
}

summarize() { # summarize [FAILED-AREA…]
  local area outcome remaining=0
  printf '\nSummary\n'
  for area in $(area_names); do
    if ! outcome=$(cat "$(result_file "$area")" 2>/dev/null); then
      remaining=$((remaining + 1)) outcome="has not run on these sources"
      [[ " $* " != *" $area "* ]] || outcome="FAILED: see target/areas/$area.log"
    fi
    printf '  %-16s %s\n' "$area" "$outcome"
  done
  if [ $remaining -gt 0 ]; then
    echo "Areas that have not passed: $remaining. Run ./regent test --all again to continue with them."
    return 1
  fi
  echo "Every area has passed, and no test was skipped."
}

test_all_areas() {
  local area failed=()
  trap 'summarize "${failed[@]}"; exit 130' INT TERM
  for area in $(area_names); do
    if ! [ -f "$(result_file "$area")" ]; then
      echo "== $area: about $(area_column "$area" 3 | tr -d '~') minutes"
      test_area "$area" || failed+=("$area")
    fi
  done
  summarize "${failed[@]}"
}

require_seed() { :; }

area_core() { mvn verify "$@"; }

area_lint() { docs/site/build && target/tools/bin/promtool test rules docker/observe/alerts-test.yml; }

area_simulation() {
  mvn test -pl core -am -Dtests.area=any -Dtest=SimulatorTest,ExhaustiveSearchTest,ClauseTest,InterruptedSequencesTest \
    -Dsurefire.failIfNoSpecifiedTests=false -Dsimulation.seeds=3000 -Dexhaustive.states=200000 "$@"
}

area_failover-times() { bench/regression "$@"; }
