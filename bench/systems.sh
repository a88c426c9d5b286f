# Shared functions of the benchmarks that compare Regent with other systems. SYSTEM is `regent`, `patroni` or `pg_auto_failover`.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

peers=(--file bench/peers.yml --project-name regent-peers)
declare -A directories=([regent]=/var/lib/regent/data [patroni]=/var/lib/postgresql/data [pg_auto_failover]=/var/lib/postgresql/data)
declare -A third=([regent]=arbiter [patroni]=etcd-3 [pg_auto_failover]=monitor)
export COMPOSE_FILE=${COMPOSE_FILE:-docker-compose.yml}:bench/plain.yml

patroni() { # patroni SERVICE PAGE: prints a response of Patroni's REST API
  docker compose "${peers[@]}" exec -T "$1" curl -fsS -m 2 "http://localhost:8008/$2" 2>/dev/null
}
patroni_redundant() { patroni patroni-1 cluster | tr -d ' ' | grep -q '"role":"sync_standby","state":"streaming"'; }

autoctl_node() { # autoctl_node STATE: prints the node that has reached this state of pg_auto_failover, and fails if there is none
  docker compose "${peers[@]}" exec -T monitor psql -XAtd pg_auto_failover 2>/dev/null \
    -c "select nodename from pgautofailover.node where reportedstate = '$1' and goalstate = '$1' and health = 1" | grep .
}

stop_peers() { docker compose "${peers[@]}" --profile "*" down --volumes --timeout 5 >/dev/null 2>&1; }

start_peers() { # start_peers SYSTEM SERVICE…: call begin_cluster first
  docker compose "${peers[@]}" build patroni-1 >/dev/null 2>&1 || fail "no image of $1: docker compose ${peers[*]} build"
  trap '[ -n "${KEEP-}" ] || stop_peers; end_cluster' EXIT
  docker compose "${peers[@]}" up --detach "${@:2}" >/dev/null 2>&1 || fail "$1 did not start: docker compose ${peers[*]} up ${*:2}"
  find_roles "$1"
  superuser "$1" "$primary" "create role app login password 'peers'"
  superuser "$1" "$primary" "create database app owner app"
}
start_patroni() { start_peers patroni patroni-1 patroni-2 etcd-3; }
start_pg_auto_failover() { start_peers pg_auto_failover autoctl-1 autoctl-2 monitor; }

start_regent() { # also starts the service `client`
  up
  docker compose --profile plain up --detach --no-deps client >/dev/null 2>&1
  find_roles regent
}

regent_roles() { # reads both roles from one status, because a standby that has just returned may not be ready
  local state
  state=$(status) primary=$(member primary "$state") standby=$(member standby "$state")
  [[ $state == *'"inSync":true'* && -n $primary && -n $standby ]]
}

patroni_roles() {
  patroni_redundant || return
  primary=patroni-1 standby=patroni-2
  patroni patroni-1 primary >/dev/null || primary=patroni-2 standby=patroni-1
}

pg_auto_failover_redundant() { autoctl_node secondary >/dev/null; }
pg_auto_failover_roles() { primary=$(autoctl_node primary) && standby=$(autoctl_node secondary); }

find_roles() { # find_roles SYSTEM [SECONDS]: waits until the cluster is redundant, and sets $primary and $standby
  await "${2-1800}" "$1_roles" || fail "the cluster of $1 is not redundant: $(compose "$1" --profile "*" logs --tail 20)"
}

compose() { # compose SYSTEM ARGUMENT…
  if [ "$1" = regent ]; then docker compose "${@:2}"; else docker compose "${peers[@]}" "${@:2}"; fi
}

client() { # client SYSTEM SERVICE SCRIPT: runs a script on a third machine, with libpq's variables set for that service
  local machine=${third[$1]} login='PGUSER=app PGPASSWORD=peers'
  # shellcheck disable=SC2016
  [ "$1" != regent ] || machine=client login='PGUSER=app PGPASSWORD=$(cat /run/regent/secrets/app)'
  compose "$1" exec -T "$machine" bash -euc "export PGHOST=$2 PGSSLMODE=disable PGTARGETSESSIONATTRS=read-write $login; $3"
}

superuser() { # superuser SYSTEM SERVICE SQL
  local -A sockets=([regent]=/var/lib/regent/data.socket [patroni]=/tmp [pg_auto_failover]=/run/postgresql)
  compose "$1" exec -T "$2" psql -h "${sockets[$1]}" -XqAtU postgres -c "$3"
}

configure() { # configure [KEY VALUE]…: changes settings on all of Regent's members
  while [ $# -gt 0 ]; do
    docker compose exec -T "$primary" regent config set "$1" "$2" >/dev/null || fail "cannot set $1"
    shift 2
  done
}

disk() { # prints the block device that holds Docker's data
  local source parent
  source=$(findmnt -nvo SOURCE --target "$(docker info --format '{{.DockerRootDir}}')")
  parent=$(lsblk -dno PKNAME "$source")
  [ -z "$parent" ] && echo "$source" || echo "/dev/$parent"
}

limit_disks() { # limit_disks FOLDER BLKIO_CONFIG SERVICE…: applies to containers that start later
  local service regent=() patroni=()
  for service in "${@:3}"; do
    [[ $service == patroni* ]] && patroni+=("$service: {blkio_config: $2},") || regent+=("$service: {blkio_config: $2},")
  done
  echo "services: {${regent[*]}}" >"$1/regent.yml"
  echo "services: {${patroni[*]}}" >"$1/patroni.yml"
  COMPOSE_FILE+=:$1/regent.yml
  peers+=(--file "$1/patroni.yml")
}

root_of() { # root_of SYSTEM SERVICE: prints its root directory, as this machine sees it
  echo "/proc/$(docker inspect --format '{{.State.Pid}}' "$(compose "$1" ps --quiet "$2")")/root"
}

tables_of() { echo "$(root_of "$1" "$2")${directories[$1]}/base"; } # tables_of SYSTEM SERVICE

keep_cache() { # keep_cache SYSTEM: keeps the cached tables of $primary and $standby in memory, until $keeper is killed
  "$JAVA_HOME/bin/java" bench/KeepCache.java "$(tables_of "$1" "$primary")" "$(tables_of "$1" "$standby")" &
  # shellcheck disable=SC2034
  keeper=$!
}

scale_of() { echo $(($1 * 68)); } # scale_of GIGABYTES: prints pgbench's scale factor for a database of this size
