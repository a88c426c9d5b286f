# Sourced by ./regent test, in the top directory. Runs the areas of src/test/areas.
# shellcheck shell=bash
source src/test/results.sh
source src/test/commands.sh

area_names() { # area_names [TIER]
  awk -F ' *[|] *' -v tier="${1-}" '/^[a-z0-9]/ && (tier == "" || $2 == tier) { print $1 }' src/test/areas
}

area_column() { # area_column AREA tier|minutes|requirements|contents
  local -A numbers=([tier]=2 [minutes]=3 [requirements]=4 [contents]=5)
  awk -F ' *[|] *' -v area="$1" -v number="${numbers[$2]}" '$1 == area { print $number }' src/test/areas
}

is_search() { [[ $1 == random-* ]]; }

is_area() { area_names | grep -xF -- "$1" >/dev/null; }

list_areas() {
  awk -F ' *[|] *' 'BEGIN { format = "%-17s %-9s %7s  %s\n"; printf format, "AREA", "TIER", "MINUTES", "CONTENTS" }
    /^[a-z0-9]/ { printf format, $1, $2, $3, $5 }' src/test/areas
}

# Installs the area's requirements, notes the time at which its tests begin, and runs them.
execute_area() { # execute_area AREA [MAVEN-OPTION…]
  trap 'exit 143' TERM # With a trap, the shell waits until the tests have cleaned up.
  # shellcheck disable=SC2046 # The column must be split into words.
  require maven $(area_column "$1" requirements) || return
  echo "$EPOCHSECONDS" >"target/areas/$1.begin"
  if declare -F "area_$1" >/dev/null; then "area_$1" "${@:2}"; else test_classes "$@"; fi
}

# The area has its own process group, so that a signal to this script ends all of its processes.
supervise_area() { # supervise_area AREA [MAVEN-OPTION…]
  local job status=0 signal=
  set -m
  (trap 'exit 143' TERM && execute_area "$@" 2>&1 | tee "target/areas/$1.log") </dev/null &
  job=$!
  set +m
  trap 'signal=yes; kill -TERM -- -$job 2>/dev/null' INT TERM HUP
  wait $job || status=$?
  [ -z "$signal" ] || { wait $job 2>/dev/null; status=130; }
  trap - INT TERM HUP
  return $status
}

test_area() { # test_area AREA [--seed N] [--minutes N] [MAVEN-OPTION…]
  local area=$1 seed='' minutes='' options=() obstacle commit='' status=0 outcome=passed seconds skipped
  shift
  if is_search "$area"; then
    seed=$(((RANDOM << 15 | RANDOM) + 1)) minutes=$(area_column "$area" minutes)
  fi
  while [ $# -gt 0 ]; do
    case $1 in
      --seed | --minutes)
        is_search "$area" || fail "$1 is only for the areas whose names begin with random-."
        [[ ${2-} =~ ^[1-9][0-9]{0,9}$ ]] || fail "$1 needs a positive number of at most ten digits."
        printf -v "${1#--}" %s "$2"
        shift
        ;;
      *) options+=("$1") ;;
    esac
    shift
  done
  obstacle=$(recording_obstacle)
  [ ${#options[@]} -eq 0 ] || obstacle="an option can leave tests out (${options[*]})"
  [ -n "$obstacle" ] || commit=$(git rev-parse --short=12 HEAD)
  echo "== $area: about ${minutes:-$(area_column "$area" minutes)} minutes${seed:+, seed $seed}"
  [ -z "$obstacle" ] || echo "regent: this run will not be recorded, because $obstacle."

  mkdir -p target/areas
  rm -f "target/areas/$area.begin"
  supervise_area "$area" "${options[@]}" || status=$?
  if [ $status -eq 130 ] || [ $status -eq 143 ]; then
    echo "regent: $area was interrupted, and no result was recorded. Run the command again to continue." >&2
    exit 130
  elif ! [ -f "target/areas/$area.begin" ]; then
    echo "regent: $area did not start, because a requirement is missing. No result was recorded." >&2
    return 3
  elif [ $status -ne 0 ]; then
    outcome=failed
  elif skipped=$(grep -aE '[0-9]+:[0-9]+ .* skipped: ' "target/areas/$area.log"); then
    printf 'regent: %s is incomplete, and no result was recorded. These tests were skipped:\n%s\n' "$area" "$skipped" >&2
    return 1
  fi

  seconds=$((EPOCHSECONDS - $(<"target/areas/$area.begin")))
  [ -n "$obstacle" ] || is_unchanged_since "$commit" || obstacle="the checkout changed during the run"
  printf '== %s %s in %d:%02d%s. Its output is in %s.\n' "$area" $outcome $((seconds / 60)) $((seconds % 60)) \
    "${seed:+ with --seed $seed}" "target/areas/$area.log"
  if [ -n "$obstacle" ]; then
    echo "regent: the result was not recorded, because $obstacle."
  else
    record "$area" "$commit" $outcome $seconds "$seed"
    echo "regent: the result is in $results. Commit that file."
  fi
  [ $outcome = passed ]
}

# Runs the areas one after another, and continues after a failure. The options apply to each of them.
test_areas() { # test_areas AREA… [OPTION…]
  local areas=() area status=0
  while [ $# -gt 0 ] && [[ $1 != -* ]]; do
    is_area "$1" || fail "there is no area $1. See ./regent test --list."
    areas+=("$1")
    shift
  done
  for area in "${areas[@]}"; do
    test_area "$area" "$@" || status=$?
  done
  return $status
}

# Runs the areas that do not count yet, and continues after a failure.
test_missing_areas() { # test_missing_areas [TIER]
  local area failed=()
  for area in $(area_names "$@"); do
    counts "$area" || test_area "$area" || failed+=("$area")
  done
  echo
  print_status || [ "${1-}" != gate ] || [ ${#failed[@]} -gt 0 ] || return 1
  [ ${#failed[@]} -eq 0 ] || { echo "regent: these areas did not pass: ${failed[*]}. See target/areas." >&2 && return 1; }
}
