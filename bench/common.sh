# What the measurements share: the cluster of docker-compose.yml, who is what in it, and the arithmetic of their tables.
# shellcheck shell=bash
script=$(realpath "$0")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source .mvn/jdk.sh

say() { echo "bench: $*" >&2; }

fail() {
  say "$*"
  exit 1
}

usage() { # usage ARGUMENT: prints the first lines of the script and ends it; well, if they were asked for
  [ "$1" = --help ] || [ "$1" = -h ] || exec >&2
  sed -n '2,/^[^#]/s/^# \{0,1\}//p' "$script"
  [ "$1" = --help ] || [ "$1" = -h ] || exit 2
  exit 0
}

now() { # seconds with a fraction, from a monotonic clock
  cut -d ' ' -f 1 /proc/uptime
}

since() { # since BEGIN
  awk -v begin="$1" '{ printf "%.2f\n", $1 - begin }' /proc/uptime
}

median() { # of the numbers on standard input, one a line
  sort -n | awk '{ n[NR] = $1 } END { if (NR) print (n[int((NR + 1) / 2)] + n[int(NR / 2) + 1]) / 2; else print "-" }'
}

# The cluster, and whether it was here before.
begin_cluster() {
  [ -z "$(docker compose ps --quiet 2>/dev/null)" ] || fail "a cluster runs already: docker compose down --volumes ends it, data included"
  trap end_cluster EXIT
  trap 'exit 130' INT TERM
}

end_cluster() {
  [ -n "${KEEP-}" ] || docker compose --profile "*" down --volumes --timeout 5 >/dev/null 2>&1
}

up() { # returns when the cluster is redundant
  docker compose up --detach --wait >/dev/null 2>&1 || fail "the cluster did not come up: docker compose logs"
}

status() { # of the whole cluster, by the first member that answers on its published port; one line of JSON
  local port
  for port in "${REGENT_ARBITER_PAGE_PORT:-27626}" "${REGENT_PG_MASTER_PAGE_PORT:-7626}" "${REGENT_PG_SLAVE_PAGE_PORT:-17626}"; do
    curl -fsS -m 2 "http://127.0.0.1:$port/regent/status" 2>/dev/null | tr -d ' \n' && return
  done
}

member() { # member ROLE [STATUS]: the service that is primary, standby or arbiter; nothing if none is ready as such
  sed 's/{"member":/\n&/g' <<<"${2-$(status)}" | grep "\"role\":\"$1\"" | grep '"ready":true' | cut -d '"' -f 4 | head -1 || true
}

redundant() { # succeeds if there is a primary that lets clients in, and a standby in sync
  local all
  all=$(status)
  [[ $all == *'"inSync":true'* ]] && [ -n "$(member primary "$all")" ]
}

await() { # await SECONDS COMMAND…: until it succeeds
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.25 # Each look starts several processes.
  done
}

# What a container costs while it is left alone. `observe` runs in it the whole time, so that only a `sleep` is added; `0` is the
# beginning, `1` the end. `costs` makes a line of a table of what it printed.
observe() { # observe SECONDS SERVICE [OPTION…]: of docker compose
  local seconds=$1 service=$2
  shift 2
  docker compose "$@" exec -T "$service" sh -s "$seconds" <<'SH'
usage() { # microseconds of the whole container: of cgroup 2 or of 1
  if [ -r /sys/fs/cgroup/cpu.stat ]; then read -r _ used </sys/fs/cgroup/cpu.stat
  else read -r used </sys/fs/cgroup/cpuacct/cpuacct.usage; used=$((used / 1000)); fi
  read -r up _ </proc/uptime
  echo "usage $1 $used $up"
}
processes() { # what they and their children have used: all but health checks, which the container's engine starts
  grep -sh '' /proc/[0-9]*/stat | grep -v "^$$ " | sed "s/.*) /process $1 /"
}
tasks() { # by grep, which tolerates a process that exits before it is read
  grep -sH '' /proc/[0-9]*/task/*/schedstat | sed "s|/schedstat:| run |; s|^|$1 |"
  grep -sHE '^Name|ctxt_switches' /proc/[0-9]*/task/*/status | sed "s|/status:| |; s|^|$1 |"
}
tasks 0; processes 0; usage 0; sleep "$1"; usage 1; processes 1; tasks 1
for process in /proc/[0-9]*; do
  read -r name <$process/comm || continue
  [ "$name" = postgres ] || [ $process = /proc/$$ ] || awk '/^(Rss|Pss):/ { print "memory", $1, $2 }' $process/smaps_rollup ||
    awk '{ print "memory Rss:", 4 * $2; print "memory Pss:", 4 * $2 }' $process/statm # Of nft, whose privileges hide more.
done 2>/dev/null
SH
}

costs_header() { printf '%-22s  %6s  %13s  %10s  %8s  %8s\n' "" "CPU" "health checks" "switches/s" "resident" "PSS"; }

costs() { # costs NAME FILE
  awk -v name="$1" '
    $1 == "usage" { used[$2] = $3; up[$2] = $4 }
    $1 == "process" { processes[$2] += $14 + $15 + $16 + $17 }
    $3 ~ /ctxt_switches/ { n[$1, $2, $3] = $4; if ($1 == 1) switches += $4 - n[0, $2, $3] }
    $1 == "memory" { memory[$2] += $3 / 1024 }
    END {
      took = up[1] - up[0]
      share = (used[1] - used[0]) / took / 1e4
      checks = share - (processes[1] - processes[0]) / took
      printf "%-22s  %5.2f%%  %12.2f%%  %10d  %4d MiB  %4d MiB\n", name, share, (checks > 0 ? checks : 0), switches / took,
        memory["Rss:"], memory["Pss:"]
    }' "$2"
}
