# Sourced by ./regent test, in the top directory. The function area_NAME runs that area, and test_classes runs every other area.
# Their arguments are options for Maven. A search also has the variables seed and minutes.
# shellcheck shell=bash
# shellcheck disable=SC2154

# Succeeds if no file of the packages has changed since this file was written.
is_current() { # is_current FILE
  [ -f "$1" ] && [ -z "$(find ./* .mvn \( -name target -o -path ./src -o -path ./bench -o \
    -regex '\./[a-z]*/src/\(test\|fixtures\|machines\|browser\)' \) -prune -o -newer "$1" \( -type f -o -path './*/*/*' \) \
    -print -quit)" ]
}

# Runs integration tests. Maven builds only the modules that they need, and the packages only if their sources have changed.
verify_classes() { # verify_classes FILES [MAVEN-OPTION…]
  local options=() packaged=machines/target/packaged
  [[ $1 != *docker/src/browser/* ]] || options+=(-Pbrowser)
  if [[ $1 == *docker/src/machines/* ]]; then
    options+=(-Pmachines)
    if ! is_current $packaged; then
      mkdir -p machines/target && touch $packaged.new &&
        mvn -B package -pl machines -am -Pmachines -Dmaven.test.skip=true && mv $packaged.new $packaged || return
    fi
    options+=(-Dassembly.skipAssembly -Dexec.skip -Djdeb.skip -Drpm.skip)
  fi
  rm -f ./*/target/failsafe-reports/failsafe-summary.xml # A module in which no test runs would report its previous failures.
  # shellcheck disable=SC2001 # The pattern applies to each line.
  mvn -B verify -pl "$(cut -d / -f 1 <<<"$1" | sort -u | paste -s -d ,)" -am \
    -Dtest=None "-Dit.test=$(sed 's#.*/java/##' <<<"$1" | paste -s -d ,)" -Dmaven.test.failure.ignore=true \
    -D{surefire,failsafe}.failIfNoSpecifiedTests=false "${options[@]}" "${@:2}" && have_passed "$1"
}

# Maven continues after a failed test, so that one run shows the failures of all modules. Its summaries decide the outcome.
have_passed() { # have_passed FILES
  local module summary tests=0 status=0
  for module in $(cut -d / -f 1 <<<"$1" | sort -u); do
    summary=$(tr -d ' \n' <"$module/target/failsafe-reports/failsafe-summary.xml") || summary=
    if [[ $summary != *'</failureMessage>'* &&
      $summary =~ timeout=\"false\".*\<completed\>([0-9]+)\</completed\>\<errors\>0\</errors\>\<failures\>0\< ]]; then
      tests=$((tests + BASH_REMATCH[1]))
    else
      echo "regent: tests of the module $module failed." >&2
      status=1
    fi
  done
  [ $status -ne 0 ] || [ $tests -gt 0 ] || { echo "regent: no test has run." >&2 && status=1; }
  return $status
}

classes_with() { grep -rlE --include='*IT.java' "^ *$1" -- */src | sort; }

test_classes() { # test_classes AREA [MAVEN-OPTION…]
  local classes options=() begun=target/areas/before-release
  classes=$(classes_with "@Area\(\"$1\"\)") || { echo "regent: no test has @Area(\"$1\")." >&2 && return 2; }
  # Some tests install from a release. The area release compares two builds of one commit, so it must build both.
  if [ "$1" != release ] && is_current $begun && [ target/release/SHA256SUMS -nt $begun ]; then
    options+=(-Drelease.built=true)
  else
    touch $begun
  fi
  verify_classes "$classes" "-Dtests.area=$1" "${options[@]}" "${@:2}"
}

unit_tests() { # unit_tests MODULES CLASSES [MAVEN-OPTION…]
  mvn -B test -pl "$1" -am -Dtests.area=any "-Dtest=$2" -Dsurefire.failIfNoSpecifiedTests=false "${@:3}"
}

# This is the README's test command. Do not add options to it.
area_verify() { mvn verify "$@"; }

area_lint() { src/test/lint "$@"; }

area_simulation() {
  unit_tests core SimulatorTest,ExhaustiveSearchTest,ClauseTest,InterruptedSequencesTest -Dsimulation.seeds=3000 \
    -Dexhaustive.states=200000 "$@"
}

# The simulator gets half of the time, and the seven groups of parsers share the other half.
area_random-simulation() {
  unit_tests core SimulatorTest "-Dsimulation.first=$seed" "-Dsimulation.seconds=$((minutes * 30))" "$@" &&
    unit_tests node,writer FuzzTest "-Dfuzz.seed=$seed" "-Dfuzz.minutes=$(((minutes + 13) / 14))" "$@"
}

# The last release creates the cluster of a seed that is a multiple of five.
area_random-operations() {
  test_classes random-operations "-Doperations.seeds=$((5 * seed + 1)),$((5 * seed))" "-Doperations.seconds=$((minutes * 30))" "$@"
}

# Three consecutive seeds have the three origins.
area_random-machines() {
  test_classes random-machines "-Doperations.seeds=$seed,$((seed + 1)),$((seed + 2))" "-Doperations.seconds=$((minutes * 20))" "$@"
}

area_random-power-cuts() { test_classes random-power-cuts "-Doperations.seeds=$seed" "-Doperations.seconds=$((minutes * 60))" "$@"; }

area_random-rejoins() { test_classes random-rejoins "-Doperations.seeds=$seed" "-Doperations.seconds=$((minutes * 60))" "$@"; }

# A damage takes about 12 seconds, and a seed of the restores about 100.
area_random-faults() {
  test_classes random-faults "-Ddamage.seed=$seed" "-Ddamage.count=$((minutes * 2))" "-Dadministrator.seed=$seed" \
    "-Dadministrator.minutes=$(((minutes + 4) / 5))" "-Drestores.seeds=$(seq -s , "$seed" $((seed + minutes / 8)))" \
    "-Dmistakes.seed=$seed" "$@"
}

area_newest-backrest() {
  local names='RandomRestores|ExactRestore|Restore|Staging|PgBackRest|RepositoryWatch|RepositoryOutage|BackupFaults|WalRelay|Retention'
  verify_classes "$(find node/src -name '*IT.java' | grep -E "/($names|Find|RandomMistakes)IT\.java")" -Dtests.area=any \
    -Dtests.tools=newest-pgbackrest/bin "-Dpostgres.binaries=$PWD/target/postgresql/19/bin" -Dmistakes.version=19 "$@"
}

area_limits() { verify_classes "$(classes_with @Timed)" -Dtests.area=limits -Dtests.limits=true "$@"; }

area_failover-times() { bench/regression "$@"; }
