# Sourced by ./regent test, in the top directory. Records the results of the areas, and decides which of them count for this
# checkout. It needs only git and awk.
# shellcheck shell=bash

results=src/test/results
# A result stays valid through a small fix, so that a defect in the last area does not cost a second run of all areas.
max_changed_lines=300

# An unpacked archive can be inside another repository, whose commits say nothing about it.
has_history() { [ "$(git rev-parse --show-toplevel 2>/dev/null)" = "$(pwd -P)" ] && git rev-parse -q --verify HEAD >/dev/null; }

is_known() { git cat-file -e "$1^{commit}" 2>/dev/null; }

untracked_files() { git -c core.quotePath=false ls-files --others --exclude-standard -- . ":!$results"; }

# Succeeds if the checkout equals the commit, except for the results.
is_unchanged_since() { git diff --quiet "$1" -- . ":!$results" && [ -z "$(untracked_files)" ]; }

# Prints why a run that begins now cannot be recorded, if there is a reason.
recording_obstacle() {
  if [ "${CI-}" = true ]; then
    echo "CI is set to true"
  elif ! has_history; then
    echo "this directory is not a git checkout, or git is not installed"
  elif ! is_unchanged_since HEAD; then
    echo "the checkout has uncommitted changes (see git status)"
  fi
}

record() { # record AREA COMMIT OUTCOME SECONDS SEED
  [ -z "$(tail -c 1 $results 2>/dev/null)" ] || echo >>$results
  printf '%-17s %s %s %5d:%02d %s %s\n' "$1" "$2" "$3" $(($4 / 60)) $(($4 % 60)) "$(date -u +%FT%TZ)" "${5:--}" >>$results
}

# Prints the valid lines by date, because a merge does not keep their order, or the numbers of the damaged lines.
read_results() { # read_results valid|damaged
  [ -f $results ] || return 0
  tr -d '\r' <$results | tr '\0' '?' | LC_ALL=C awk -v wanted="$1" '
    /^#/ || NF == 0 { next }
    NF == 6 && $1 ~ /^[a-z0-9-]+$/ && $2 ~ /^[0-9a-f]+$/ && length($2) >= 12 && $3 ~ /^(passed|failed)$/ &&
      $4 ~ /^[0-9]+:[0-9][0-9]$/ && $5 ~ /^[0-9-]+T[0-9:]+Z$/ && length($5) == 20 && $6 ~ /^(-|[0-9]+)$/ {
      if (wanted == "valid") print $1, $2, $3, $4, $5, $6
      next
    }
    wanted == "damaged" { print NR }' | LC_ALL=C sort -s -k 5,5
}

# Prints "AREA FILE" for each test source that names an area. A class that extends shared cases brings their file with it.
area_sources() {
  git grep --untracked -oE '^ *@Area\(("[a-z0-9-]+"|Area\.VERIFY)\)|^ *@Timed| extends [A-Za-z]+Cases' -- '*/src/*.java' | awk -F : '
    $2 ~ /extends/ { sub(/.* /, "", $2); sub(/[^\/]*$/, $2 ".java", $1); print area, $1; sub(/machines/, "test", $1); print area, $1; next }
    { area = $2 ~ /VERIFY/ ? "verify" : $2 ~ /Timed/ ? "limits" : $2; gsub(/.*\("|"\)/, "", area); print area, $1 }
    $2 ~ /^@Area/ { print "not-verify", $1 }'
}

# Prints "ADDED REMOVED FILE" for each file that differs from the commit, whether or not the change is committed.
changes_since() { # changes_since COMMIT
  local file
  git -c core.quotePath=false diff --numstat --no-renames "$1" -- . ":!$results"
  untracked_files | while read -r file; do
    [ ! -f "$file" ] || printf '%d\t0\t%s\n' "$(wc -l <"$file")" "$file"
  done
}

# Counts the changed lines of shipped code and of the area's own tests. The linters check every file.
count_lines() { # count_lines AREA SOURCES CHANGES
  printf '%s\n' "$2" "$3" | awk -F '\t' -v area="$1" '
    NF == 1 { owns[$0] = 1; next }
    NF == 3 {
      is_test = $3 ~ /^src\/test\/|^[a-z]+\/src\/(test|fixtures|machines|browser)\//
      is_shipped = !is_test && $3 !~ /\.md$|^(docs|bench|\.ci|\.github)\//
      is_own = (area " " $3) in owns || area == "lint" ||
        (area == "verify" && is_test && $3 !~ /\/src\/(machines|browser)\/|\.md$/ && !(("not-verify " $3) in owns)) ||
        (area ~ /simulation$/ && is_test && $3 ~ /^core\/.*\/simulation\//)
      if (is_shipped || is_own) lines += $1 == "-" ? 1 : $1 + $2
    }
    END { print lines + 0 }'
}

# Prints a note if nothing was fixed between the area's last failure and its pass.
flakiness() { # flakiness AREA FAILED-COMMIT PASSED-COMMIT
  local ignored=(":!$results")
  [[ $1 =~ ^(verify|lint)$ ]] || ignored+=(':!*.md') # These two areas check the documentation.
  if ! is_known "$2"; then
    echo "; it failed before on the unknown commit $2"
  elif git diff --quiet "$2" "$3" -- . "${ignored[@]}"; then
    echo "; FLAKY: it failed on ${2:0:8}, and passed without a fix"
  fi
}

# Prints a row of the table for each area, and succeeds if all of them count.
status_rows() { # status_rows AREA…
  local area commit outcome duration date seed failure lines state status=0 valid sources='' history=''
  local -A changes=()
  valid=$(read_results valid)
  if has_history; then
    history=yes sources=$(area_sources || true)
  fi
  for area; do
    read -r commit outcome duration date seed failure < <(awk -v area="$area" '
      $1 == area { latest = $2 " " $3 " " $4 " " substr($5, 1, 10) " " $6; if ($3 == "failed") failure = $2 }
      END { print latest ? latest : "- - - - -", failure }' <<<"$valid")
    lines=-
    if [ "$outcome" = - ]; then
      state="has not run"
    elif [ "$outcome" = failed ]; then
      state=FAILED
    elif [ -z "$history" ]; then
      state="passed, but cannot be compared without git"
    elif ! is_known "$commit"; then
      state="passed on an unknown commit"
    elif ! git merge-base --is-ancestor "$commit" HEAD; then
      state="passed on a commit that is not an ancestor"
    else
      [ -n "${changes[$commit]+set}" ] || changes[$commit]=$(changes_since "$commit")
      lines=$(count_lines "$area" "$sources" "${changes[$commit]}")
      if [ "$lines" -le $max_changed_lines ]; then state=counts; else state=outdated; fi
      [ -z "$failure" ] || state+=$(flakiness "$area" "$failure" "$commit")
    fi
    [[ $state == counts* ]] || status=1
    status_row "$area" "$(area_column "$area" tier)" "${commit:0:8}" "$date" "$duration" "$seed" "$lines" "$state"
  done
  return $status
}

status_row() { printf '%-17s %-9s %-8s %-10s %8s %10s %7s  %s\n' "$@"; }

counts() { status_rows "$1" >/dev/null; }

# Prints the table, and succeeds if every gate area counts. A damaged line may have been a failure, so it prevents that.
print_status() {
  local rows damaged missing
  # shellcheck disable=SC2046 # The names must be split into words.
  rows=$(status_rows $(area_names) || true)
  status_row AREA TIER COMMIT DATE DURATION SEED CHANGED STATE
  printf '%s\n\n' "$rows"
  echo "An area counts if its latest run passed on an ancestor of HEAD, and at most $max_changed_lines lines of shipped code and of its"
  echo "own tests have changed since."
  if ! has_history; then
    echo "This directory is not a git checkout, or git is not installed, so no result can be compared with the sources."
  else
    is_unchanged_since HEAD || echo "The checkout has uncommitted changes, which are included in the changed lines."
    if [[ $rows =~ "unknown commit"|"not an ancestor" ]] && [ "$(git rev-parse --is-shallow-repository)" = true ]; then
      echo "This clone is shallow, so it may lack the commits of some results. Run git fetch --unshallow."
    fi
  fi
  missing=$(awk '$2 == "gate" && $8 !~ /^counts/ { printf " %s", $1 }' <<<"$rows")
  damaged=$(read_results damaged | paste -s -d ' ')
  if [ -n "$damaged" ]; then
    echo "The gate is incomplete, because these lines of $results are damaged: $damaged. Restore them from git's history."
    return 1
  elif [ -n "$missing" ]; then
    echo "The gate is incomplete. Run ./regent test --gate for these areas:$missing"
    return 1
  fi
  echo "The gate is complete."
}
