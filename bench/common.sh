# Shared functions of the benchmarks: they start the cluster of docker-compose.yml, find its roles, and compute statistics.
# With BENCH_PACKAGE=FILE, bench/faults and bench/load measure that Debian package on machines with systemd instead.
# shellcheck shell=bash
script=$(realpath "$0")
package=${BENCH_PACKAGE:+$(realpath "$BENCH_PACKAGE")}
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
source .mvn/jdk.sh
[ -z "$package" ] || export COMPOSE_FILE=$PWD/bench/machines.yml

say() { echo "bench: $*" >&2; }

fail() {
  say "$*"
  exit 1
}

usage() { # usage ARGUMENT: prints the script's header and exits; with status 0 if the user asked for help
  [ "$1" = --help ] || [ "$1" = -h ] || exec >&2
  sed -n '2,/^[^#]/s/^# \{0,1\}//p' "$script"
  [ "$1" = --help ] || [ "$1" = -h ] || exit 2
  exit 0
}

now() { # prints fractional seconds from a monotonic clock
  cut -d ' ' -f 1 /proc/uptime
}

since() { # since BEGIN
  awk -v begin="$1" '{ printf "%.2f\n", $1 - begin }' /proc/uptime
}

median() { # prints the median of the numbers on standard input, one per line
  sort -n | awk '{ n[NR] = $1 } END { if (NR) print (n[int((NR + 1) / 2)] + n[int(NR / 2) + 1]) / 2; else print "-" }'
}

# Manages the cluster, and remembers whether it was already running.
begin_cluster() {
  [ -z "$(docker compose ps --quiet 2>/dev/null)" ] || fail "a cluster runs already: docker compose down --volumes ends it, data included"
  trap end_cluster EXIT
  trap 'exit 130' INT TERM
}

end_cluster() {
  [ -n "${KEEP-}" ] || docker compose --profile "*" down --volumes --timeout 5 >/dev/null 2>&1
}

up() { # returns when the cluster is redundant
  if [ -n "$package" ]; then
    set_up_machines
  else
    docker compose up --detach --wait >/dev/null 2>&1 || fail "the cluster did not come up: docker compose logs"
  fi
}

build_machine() { # build_machine PACKAGE: prints the ID of a machine's image on which the package is installed
  docker build --quiet --network=host --target=database --tag=regent-bench-debian - <docker/src/machines/machine.Dockerfile >/dev/null &&
    docker build --quiet --network=host --file=bench/machine.Dockerfile "--build-arg=PACKAGE=${1##*/}" "${1%/*}"
}

set_up_machines() { # follows docs/install/debian.md
  local subnet=${REGENT_SUBNET:-172.28.76} member output
  BENCH_MACHINE=$(build_machine "$package") || fail "cannot install $package in an image"
  export BENCH_MACHINE
  docker compose up --detach >/dev/null 2>&1 || fail "the machines did not start: docker compose up"
  output=$(docker compose exec -T pg-master sh -euc "cd /root
    regent setup --data pg-master=$subnet.11 --data pg-slave=$subnet.12 --arbiter arbiter=$subnet.13
    cp regent/*.bundle /shared; install -m 644 regent/secrets/app /shared; chmod 755 /shared" 2>&1) || fail "$output"
  for member in pg-slave arbiter pg-master; do
    output=$(docker compose exec -T $member regent setup --join /shared/$member.bundle 2>&1) || fail "$output"
  done
  await 120 redundant || fail "the cluster did not come up: docker compose exec pg-master journalctl -u regent"
}

status() { # prints the cluster's status as one line of JSON, from the first member that answers
  local port
  for port in "${REGENT_ARBITER_PAGE_PORT:-27626}" "${REGENT_PG_MASTER_PAGE_PORT:-7626}" "${REGENT_PG_SLAVE_PAGE_PORT:-17626}"; do
    curl -fsS -m 2 "http://127.0.0.1:$port/regent/status" 2>/dev/null | tr -d ' \n' && return
  done
}

member() { # member ROLE [STATUS]: prints the ready service with this role, if there is one
  sed 's/{"member":/\n&/g' <<<"${2-$(status)}" | grep "\"role\":\"$1\"" | grep '"ready":true' | cut -d '"' -f 4 | head -1 || true
}

redundant() { # succeeds if there is a primary that lets clients in, and a standby in sync
  local all
  all=$(status)
  [[ $all == *'"inSync":true'* ]] && [ -n "$(member primary "$all")" ]
}

await() { # await SECONDS COMMAND…: repeats the command until it succeeds
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep "${POLL:-0.25}" # Each poll starts several processes.
  done
}

# Measures the resource usage of an idle container. `observe` runs inside it and only sleeps; `0` marks the first sample and
# `1` the second. `costs` turns that output into a table row.
observe() { # observe SECONDS SERVICE [OPTION…]: the options are for docker compose
  local seconds=$1 service=$2
  shift 2
  docker compose "$@" exec -T "$service" sh -s "$seconds" <<'SH'
usage() { # prints the container's CPU time in microseconds, from cgroup v2 or v1
  if [ -r /sys/fs/cgroup/cpu.stat ]; then read -r _ used </sys/fs/cgroup/cpu.stat
  else read -r used </sys/fs/cgroup/cpuacct/cpuacct.usage; used=$((used / 1000)); fi
  read -r up _ </proc/uptime
  echo "usage $1 $used $up"
}
processes() { # CPU time of the processes and their children, which excludes Docker's health checks
  grep -sh '' /proc/[0-9]*/stat | grep -v "^$$ " | sed "s/.*) /process $1 /"
}
tasks() { # grep tolerates a process that exits before it is read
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
