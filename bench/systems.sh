# Shared functions of the benchmarks that compare Regent with Patroni. SYSTEM is `regent` or `patroni`.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

peers=(--file bench/peers.yml --project-name regent-peers)
declare -A directories=([regent]=/var/lib/regent/data [patroni]=/var/lib/postgresql/data)
export COMPOSE_FILE=docker-compose.yml:bench/plain.yml

patroni() { # patroni SERVICE PAGE: prints a response of Patroni's REST API
  docker compose "${peers[@]}" exec -T "$1" curl -fsS -m 2 "http://localhost:8008/$2" 2>/dev/null
}
patroni_redundant() { patroni patroni-1 cluster | tr -d ' ' | grep -q '"role":"sync_standby","state":"streaming"'; }
stop_patroni() { docker compose "${peers[@]}" down --volumes --timeout 5 >/dev/null 2>&1; }

start_patroni() { # call begin_cluster first
  docker image inspect regent-patroni:latest >/dev/null 2>&1 || docker compose "${peers[@]}" build >/dev/null 2>&1 ||
    fail "no image of Patroni: docker compose ${peers[*]} build"
  trap '[ -n "${KEEP-}" ] || stop_patroni; end_cluster' EXIT
  docker compose "${peers[@]}" up --detach >/dev/null 2>&1 || fail "Patroni did not start: docker compose ${peers[*]} up"
  find_roles patroni
  superuser patroni "$primary" "create role app login password 'peers'"
  superuser patroni "$primary" "create database app owner app"
}

start_regent() { # also starts the service `client`
  up
  docker compose --profile plain up --detach --no-deps client >/dev/null 2>&1
  find_roles regent
}

find_roles() { # find_roles SYSTEM: waits until the cluster is redundant, and sets $primary and $standby
  if [ "$1" = regent ]; then
    await 1800 redundant || fail "Regent's cluster is not redundant: docker compose logs"
    primary=$(member primary) standby=$(member standby)
  else
    await 1800 patroni_redundant || fail "Patroni's cluster is not redundant: docker compose ${peers[*]} logs"
    primary=patroni-1 standby=patroni-2
    patroni patroni-1 primary >/dev/null || primary=patroni-2 standby=patroni-1
  fi
}

compose() { # compose SYSTEM ARGUMENT…
  if [ "$1" = regent ]; then docker compose "${@:2}"; else docker compose "${peers[@]}" "${@:2}"; fi
}

client() { # client SYSTEM SERVICE SCRIPT: runs a script on a third machine, with libpq's variables set for that service
  local machine=etcd-3 login='PGUSER=app PGPASSWORD=peers'
  # shellcheck disable=SC2016
  [ "$1" != regent ] || machine=client login='PGUSER=app PGPASSWORD=$(cat /run/regent/secrets/app)'
  compose "$1" exec -T "$machine" bash -euc "export PGHOST=$2 PGSSLMODE=disable PGTARGETSESSIONATTRS=read-write $login; $3"
}

superuser() { # superuser SYSTEM SERVICE SQL
  local socket=/tmp
  [ "$1" != regent ] || socket=/var/lib/regent/data.socket
  compose "$1" exec -T "$2" psql -h "$socket" -XqAtU postgres -c "$3"
}

configure() { # configure KEY VALUE: changes a setting on all of Regent's members
  docker compose exec -T "$primary" regent config set "$1" "$2" >/dev/null || fail "cannot set $1"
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

tables_of() { # tables_of SYSTEM SERVICE: prints the directory of its tables, as this machine sees it
  echo "/proc/$(docker inspect --format '{{.State.Pid}}' "$(compose "$1" ps --quiet "$2")")/root${directories[$1]}/base"
}

keep_cache() { # keep_cache SYSTEM: keeps the cached tables of $primary and $standby in memory, until $keeper is killed
  "$JAVA_HOME/bin/java" bench/KeepCache.java "$(tables_of "$1" "$primary")" "$(tables_of "$1" "$standby")" &
  # shellcheck disable=SC2034
  keeper=$!
}

scale_of() { echo $(($1 * 68)); } # scale_of GIGABYTES: prints pgbench's scale factor for a database of this size
