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

# Prints the valid lines by date, or the damaged lines with their numbers. After a merge, an area can have two lines.
read_results() { # read_results valid|damaged
  [ -f $results ] || return 0
  tr -d '\r' <$results | tr '\0' '?' | LC_ALL=C awk -v wanted="$1" '
    function is_commit(text) { return text ~ /^[0-9a-f]+$/ && length(text) >= 12 }
    /^#/ || NF == 0 { next }
    NF == 7 && $1 ~ /^[a-z0-9-]+$/ && is_commit($2) && $3 ~ /^(passed|failed)$/ && $4 ~ /^[0-9]+:[0-9][0-9]$/ &&
      $5 ~ /^[0-9-]+T[0-9:]+Z$/ && length($5) == 20 && $6 ~ /^(-|[0-9]+)$/ && split($7, failure, "/") &&
      ($7 == "-" || is_commit(failure[1])) {
      if (wanted == "valid") print $1, $2, $3, $4, $5, $6, $7
      next
    }
    wanted == "damaged" { print NR, $0 }' | LC_ALL=C sort -s -k 5,5
}

# Prints the area's latest result, with the latest failure that the file has for it as COMMIT or COMMIT/SEED.
latest_result() { # latest_result AREA
  read_results valid | awk -v area="$1" '
    $1 == area { latest = $2 " " $3 " " $4 " " $5 " " $6 }
    $1 == area && $7 != "-" { failure = $7 }
    $1 == area && $3 == "failed" { failure = $2 ($6 == "-" ? "" : "/" $6) }
    END { print latest ? latest : "- - - - -", failure ? failure : "-" }'
}

# Succeeds unless code or tests have changed between the failure and the pass. An unknown commit cannot show a fix.
is_unexplained() { # is_unexplained AREA FAILURE PASSED-COMMIT
  local ignored=(":!$results")
  [[ $1 =~ ^(verify|lint)$ ]] || ignored+=(':!*.md') # These two areas check the documentation.
  [ "$2" != - ] && { ! is_known "${2%/*}" || git diff --quiet "${2%/*}" "$3" -- . "${ignored[@]}"; }
}

# Replaces the area's line. Damaged lines stay, because they may have been failures.
record() { # record AREA COMMIT OUTCOME SECONDS SEED
  local failure
  failure=$(latest_result "$1" | cut -d ' ' -f 6)
  [ "$3" = passed ] && is_unexplained "$1" "$failure" "$2" || failure=-
  {
    grep -as '^#' $results || true
    {
      read_results valid | awk -v area="$1" '$1 != area'
      printf '%s %s %s %d:%02d %s %s %s\n' "$1" "$2" "$3" $(($4 / 60)) $(($4 % 60)) "$(date -u +%FT%TZ)" "${5:--}" "$failure"
    } | LC_ALL=C sort -s -k 1,1 | awk '{ printf "%-17s %s %s %8s %s %-10s %s\n", $1, $2, $3, $4, $5, $6, $7 }'
    read_results damaged | cut -d ' ' -f 2-
  } >target/results.new
  mv target/results.new $results
}

test_sources=('src/test/java/*' '*/src/test/*' '*/src/fixtures/*' '*/src/machines/*' '*/src/browser/*')

# Prints "AREA FILE" for each test class that names an area, and for the fixtures that it uses, directly or through others.
# A class uses the classes that it imports or names in its own package, and the other files of its module that it names.
area_sources() {
  {
    git ls-files --cached --others --exclude-standard -- "${test_sources[@]}" | sed 's/$/:/'
    git grep --untracked -oE '^ *@Area\(("[a-z0-9-]+"|Area\.VERIFY)\)|^ *@Timed' -- '*/src/*.java'
    git grep --untracked --heading --no-line-number -E '[A-Z"]' -- "${test_sources[@]/%/.java}" | sed 's/^/ /'
  } | LC_ALL=C awk -F : '
    function module(path) { return substr(path, 1, index(path, "/")) }
    function package(path) { sub(/.*\/java\//, "", path); sub(/\/[^\/]*$/, "", path); gsub(/\//, ".", path); return path }
    function sees(path, line) {
      if (path !~ /\.java$/) return module(path) == module(file)
      return package(path) == package(file) || index(line, package(path) ".")
    }
    function use(area, path,    used, count, i) {
      if ((area " " path) in printed) return
      printed[area " " path] = 1
      print area, path
      count = split(uses[path], used, " ")
      for (i = 1; i <= count; i++) use(area, used[i])
    }
    /^ / && substr($0, 2) in files { file = substr($0, 2); next }
    /^ +(\/?\*|\/\/)/ { next }
    /^ / {
      gsub(/[^A-Za-z0-9_.-]+/, " "); whole = $0; gsub(/[.-]/, " ")
      for (i = split(whole " " $0, words, " "); i > 0; i--)
        for (j = split(named[words[i]], paths, " "); j > 0; j--)
          if (sees(paths[j], whole) && !((file, paths[j]) in seen)) { seen[file, paths[j]] = 1; uses[file] = uses[file] " " paths[j] }
      next
    }
    $2 == "" { files[$1] = 1; name = $1; gsub(/.*\/|\.java$/, "", name); if (name !~ /(Test|IT)$/) named[name] = named[name] " " $1; next }
    { area = $2 ~ /VERIFY/ ? "verify" : $2 ~ /Timed/ ? "limits" : $2; gsub(/.*\("|"\)/, "", area); areas[++n] = area; classes[n] = $1 }
    $2 ~ /^@Area/ { print "not-verify", $1 }
    END { for (k = 1; k <= n; k++) use(areas[k], classes[k]) }'
}

# Prints "ADDED REMOVED FILE" for each file that differs from the commit, whether or not the change is committed.
changes_since() { # changes_since COMMIT
  local file
  git -c core.quotePath=false diff --numstat --no-renames "$1" -- . ":!$results"
  untracked_files | while read -r file; do
    [ ! -f "$file" ] || printf '%d\t0\t%s\n' "$(wc -l <"$file")" "$file"
  done
}

# Counts the changed lines of shipped code and of the area's own tests and fixtures. The linters check every file.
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

# One wrong line in these files can lose data, so the two areas that check the safety rules get no allowance for them.
touches_safety() { # touches_safety AREA CHANGES
  [[ $1 =~ ^(verify|simulation)$ ]] && cut -f 3 <<<"$2" | grep -v '\.md$' | grep -E '^(core|protocol)/|/src/main/(.*/)?fencing/' >/dev/null
}

# Prints a row of the table for each area, and succeeds if all of them count.
status_rows() { # status_rows AREA…
  local area commit outcome duration date seed failure lines state status=0 sources='' history=''
  local -A changes=()
  if has_history; then
    history=yes sources=$(area_sources || true)
  fi
  for area; do
    read -r commit outcome duration date seed failure < <(latest_result "$area")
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
      if [ "$lines" -gt $max_changed_lines ] || touches_safety "$area" "${changes[$commit]}"; then state=outdated; else state=counts; fi
      ! is_unexplained "$area" "$failure" "$commit" || state+="; FLAKY: no known fix followed its failure on $failure"
    fi
    [[ $state == counts* ]] || status=1
    status_row "$area" "$(area_column "$area" tier)" "${commit:0:8}" "${date:0:10}" "$duration" "$seed" "$lines" "$state"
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
  echo "own tests and fixtures have changed since. Any change in core, protocol or the fence outdates verify and simulation."
  if ! has_history; then
    echo "This directory is not a git checkout, or git is not installed, so no result can be compared with the sources."
  else
    is_unchanged_since HEAD || echo "The checkout has uncommitted changes, which are included in the changed lines."
    if [[ $rows =~ "unknown commit"|"not an ancestor" ]] && [ "$(git rev-parse --is-shallow-repository)" = true ]; then
      echo "This clone is shallow, so it may lack the commits of some results. Run git fetch --unshallow."
    fi
  fi
  missing=$(awk '$2 == "gate" && $8 !~ /^counts/ { printf " %s", $1 }' <<<"$rows")
  damaged=$(read_results damaged | cut -d ' ' -f 1 | sort -n | paste -s -d ' ')
  if [ -n "$damaged" ]; then
    echo "The gate is incomplete, because these lines of $results are damaged: $damaged. Restore them from git's history."
    return 1
  elif [ -n "$missing" ]; then
    echo "The gate is incomplete. Run ./regent test --gate for these areas:$missing"
    return 1
  fi
  echo "The gate is complete."
}
