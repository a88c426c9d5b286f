# Regent on one machine: two databases and an arbiter. The profile `quorum` adds a third database and a second arbiter.
#   docker compose up --build --wait                    start; returns when the standby is in sync
#   docker compose run --rm writer --seconds 60         write under load and prove that nothing is lost
#   docker compose exec arbiter regent status           show the primary and the standbys
#   docker compose --profile quorum up --build --wait   three databases and two arbiters, for a new cluster only
#   docker compose up --detach --no-deps pg-slave-new   a third database for a running cluster: then regent add
#   docker compose --profile proxy up --build --wait    also run the proxy: port 6433 always leads to the primary
#   docker compose --profile pooler up --build --wait   PgBouncer, too: port 6432, for applications
#   docker compose --profile haproxy up --build --wait  HAProxy, too: port 5000 is the primary, 5001 the standbys
#   docker compose --profile observe up --build --wait  Prometheus, too: http://localhost:9090
#   docker compose --profile backup up --build --wait   your own pgBackRest setup, too: docs/backup/other-tools.md
# You can set the ports, the subnet, the PostgreSQL version and more in the environment or in a .env file in this folder.
# docs/reference/environment.md lists them all.
name: regent

x-member: &member
  image: &image "${REGENT_IMAGE:-regent:latest}"
  # The service `secrets` builds the image locally. It is not in any registry.
  pull_policy: &ours never
  # Restart after a crash or a reboot, but not after an operator has stopped or killed the container.
  restart: unless-stopped
  # Docker does not limit the size of a container's log by default, and PostgreSQL's log is part of it.
  logging: {driver: json-file, options: {max-size: 50m, max-file: "4"}}
  cap_drop: [ALL]
  # A member writes only to its volume and to tmpfs.
  read_only: true
  # PID 1 is the image's own tini.
  init: false
  # Longer than the slowest graceful stop: timing.handover + postgres.stop-deadline + 15 s (20 + 10 + 15).
  stop_grace_period: 60s
  # These folders are empty at every start, so no stale socket lock or trigger file survives a restart.
  tmpfs: ["/run/postgresql:uid=999,gid=999,mode=0755", "/tmp:mode=1777"]
  depends_on: &after-secrets
    secrets: {condition: service_completed_successfully}
    certificates: {condition: service_completed_successfully}
  healthcheck:
    test: [CMD, regent-health, "7626", "600"]
    interval: 1s
    timeout: 610s
    retries: 10
    # Cloning a large database can take a long time. The start period ends with the first successful check.
    start_period: 10m

x-data: &data
  <<: *member
  # NET_ADMIN is for the fence's firewall rules. The others are optional: SYS_NICE gives the node priority over busy
  # sessions, and IPC_LOCK keeps its code in memory during bulk writes.
  cap_add: [NET_ADMIN, SYS_NICE, IPC_LOCK]
  # Shared memory for PostgreSQL's parallel workers. This is a limit; memory is used only while queries need it.
  shm_size: "${REGENT_SHARED_MEMORY:-1g}"

x-environment: &environment
  # These variables are passed through if they are set. Otherwise application.conf applies.
  REGENT_LOG_LEVEL:
  REGENT_SYNCHRONOUS_COMMIT:
  REGENT_WITNESS_GONE_AFTER:
  REGENT_JAVA_OPTIONS:
  REGENT_SUBNET:
  REGENT_PG_MASTER_PORT:
  REGENT_PG_MASTER_PAGE_PORT:
  REGENT_PG_SLAVE_PORT:
  REGENT_PG_SLAVE_PAGE_PORT:
  REGENT_ARBITER_PAGE_PORT:
  REGENT_PG_SLAVE_NEW_PORT:
  REGENT_PG_SLAVE_NEW_PAGE_PORT:
  REGENT_ARBITER_NEW_PAGE_PORT:

x-data-environment: &data-environment
  <<: *environment
  # The keys of a backup repository in an S3-compatible store.
  PGBACKREST_REPO1_S3_KEY:
  PGBACKREST_REPO1_S3_KEY_SECRET:
  # The official PostgreSQL image's variables for a new cluster.
  POSTGRES_USER:
  POSTGRES_USER_FILE:
  POSTGRES_PASSWORD:
  POSTGRES_PASSWORD_FILE:
  POSTGRES_DB:
  POSTGRES_DB_FILE:
  POSTGRES_INITDB_ARGS:
  POSTGRES_INITDB_ARGS_FILE:
  TZ:

# Mount the folder instead of application.conf itself. Many editors save by replacing the file, and a mounted file would
# keep its old content.
x-configuration: &configuration "${REGENT_CONFIGURATION:-./}:/etc/regent:ro"
x-members: &members members:/run/regent/members:ro
# A member that is added later must be in its own member list, even if the cluster was created without the profile.
x-newcomers: &newcomers ./quorum.conf:/run/regent/members/members.conf:ro
x-passwords: &passwords secrets:/run/regent/secrets:ro
# The volume for regent.backup.repository = "/var/lib/pgbackrest". In production, keep backups on another machine.
x-backups: &backups backups:/var/lib/pgbackrest

services:
  # Generates the passwords into a volume on the first run, and exits. This service also builds the image.
  secrets:
    image: *image
    pull_policy: *ours
    build:
      context: .
      dockerfile: docker/Dockerfile
      # The PostgreSQL versions and their package repository. The defaults are in docker/Dockerfile.
      args: [POSTGRES_VERSION, POSTGRES_FORMER_VERSION, POSTGRES_REPOSITORY]
      network: host
      secrets: [extra_ca]
    # The writer and the pooler get a copy of the password of app, so that they also work when started with --no-deps.
    entrypoint:
      - tini
      - --
      - sh
      - -ec
      - |
        regent-entrypoint "$$@"
        for copy in /var/lib/regent /run/regent/members; do
          cmp -s /run/regent/secrets/app $$copy/app || { cp /run/regent/secrets/app $$copy/.app; mv $$copy/.app $$copy/app; }
        done
      - sh
    command: [secrets]
    environment: [POSTGRES_USER, POSTGRES_USER_FILE, POSTGRES_PASSWORD]
    restart: "no"
    network_mode: none
    cap_drop: [ALL]
    read_only: true
    # A new volume gets its owner from the image's directory, so the copies go to directories that belong to postgres.
    volumes: ["secrets:/run/regent/secrets", "writer-password:/var/lib/regent", "pooler-passwords:/run/regent/members"]
    # The service `quorum` exists only with the profile `quorum`.
    depends_on:
      quorum: {condition: service_completed_successfully, required: false}

  # Creates the certificate authority and the members' certificates on the first run, and exits. Each member mounts only its
  # own certificate.
  certificates:
    image: *image
    pull_policy: *ours
    command: [regent-certificates]
    restart: "no"
    network_mode: none
    cap_drop: [ALL]
    read_only: true
    # The files belong to root and to the members' group, so members can read them but not change them.
    user: "0:999"
    environment:
      REGENT_CERTIFICATES: >-
        pg-master=${REGENT_SUBNET:-172.28.76}.11,localhost pg-slave=${REGENT_SUBNET:-172.28.76}.12,localhost arbiter=${REGENT_SUBNET:-172.28.76}.13
        pg-slave-new=${REGENT_SUBNET:-172.28.76}.14,localhost arbiter-new=${REGENT_SUBNET:-172.28.76}.15
        backup=backup,backup-pg-master,backup-pg-slave
        pooler=pooler,localhost
    volumes:
      - authority:/certificates
      - tls-pg-master:/certificates/pg-master
      - tls-pg-slave:/certificates/pg-slave
      - tls-arbiter:/certificates/arbiter
      - tls-pg-slave-new:/certificates/pg-slave-new
      - tls-arbiter-new:/certificates/arbiter-new
      - tls-backup:/certificates/backup
      - tls-pooler:/certificates/pooler

  # Runs first and enables the members of quorum.conf if the cluster is new. Later starts do not change the members. It is a
  # service because other services cannot see the active profiles, but can wait for a service to finish.
  quorum:
    profiles: [quorum]
    image: *image
    pull_policy: *ours
    command: [quorum]
    restart: "no"
    network_mode: none
    cap_drop: [ALL]
    read_only: true
    volumes: ["members:/run/regent/members", "secrets:/run/regent/secrets:ro"]

  pg-master:
    <<: *data
    hostname: pg-master
    environment: {<<: *data-environment, REGENT_MEMBER: pg-master}
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.11"}}
    ports: ["${REGENT_PG_MASTER_PORT:-5432}:5432", "127.0.0.1:${REGENT_PG_MASTER_PAGE_PORT:-7626}:7626"]
    volumes: ["pg-master:/var/lib/regent", "tls-pg-master:/run/regent/tls:ro", *configuration, *members, *passwords, *backups]

  pg-slave:
    <<: *data
    hostname: pg-slave
    environment: {<<: *data-environment, REGENT_MEMBER: pg-slave}
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.12"}}
    ports: ["${REGENT_PG_SLAVE_PORT:-15432}:5432", "127.0.0.1:${REGENT_PG_SLAVE_PAGE_PORT:-17626}:7626"]
    volumes: ["pg-slave:/var/lib/regent", "tls-pg-slave:/run/regent/tls:ro", *configuration, *members, *passwords, *backups]

  # The arbiter has no database, no passwords and no capabilities.
  arbiter:
    <<: *member
    hostname: arbiter
    environment: {<<: *environment, REGENT_MEMBER: arbiter}
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.13"}}
    ports: ["127.0.0.1:${REGENT_ARBITER_PAGE_PORT:-27626}:7626"]
    volumes: ["arbiter:/var/lib/regent", "tls-arbiter:/run/regent/tls:ro", *configuration, *members]

  pg-slave-new:
    <<: *data
    profiles: [quorum]
    depends_on: &after-quorum
      quorum: {condition: service_completed_successfully}
      secrets: {condition: service_completed_successfully}
      certificates: {condition: service_completed_successfully}
    hostname: pg-slave-new
    environment: {<<: *data-environment, REGENT_MEMBER: pg-slave-new}
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.14"}}
    ports: ["${REGENT_PG_SLAVE_NEW_PORT:-25432}:5432", "127.0.0.1:${REGENT_PG_SLAVE_NEW_PAGE_PORT:-37626}:7626"]
    volumes: ["pg-slave-new:/var/lib/regent", "tls-pg-slave-new:/run/regent/tls:ro", *configuration, *newcomers, *passwords, *backups]

  arbiter-new:
    <<: *member
    profiles: [quorum]
    depends_on: *after-quorum
    hostname: arbiter-new
    environment: {<<: *environment, REGENT_MEMBER: arbiter-new}
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.15"}}
    ports: ["127.0.0.1:${REGENT_ARBITER_NEW_PAGE_PORT:-47626}:7626"]
    volumes: ["arbiter-new:/var/lib/regent", "tls-arbiter-new:/run/regent/tls:ro", *configuration, *newcomers]

  writer:
    profiles: [tools]
    image: *image
    pull_policy: *ours
    entrypoint: [tini, --, regent-entrypoint, writer]
    environment:
      # IP addresses are used because the name of a stopped container does not resolve. The last host exists only with the
      # profile `quorum`. All hosts are queried concurrently, so a missing one causes no delay.
      REGENT_HOSTS: ${REGENT_SUBNET:-172.28.76}.11:5432,${REGENT_SUBNET:-172.28.76}.12:5432,${REGENT_SUBNET:-172.28.76}.14:5432
    cap_drop: [ALL]
    read_only: true
    depends_on: *after-secrets
    networks: [regent]
    # The writer leaves the ledger of each run in this folder.
    working_dir: /var/lib/regent
    volumes: ["writer:/var/lib/regent", "writer-password:/run/regent/secrets:ro"]

  # Run backups here: docker compose exec backup pgbackrest … It backs up from the standby, and reaches the databases
  # through the two pgBackRest servers below, one for each data member.
  backup:
    <<: &pgbackrest
      profiles: [backup]
      image: *image
      pull_policy: *ours
      entrypoint: [tini, --, pgbackrest, server]
      restart: unless-stopped
      cap_drop: [ALL]
      read_only: true
      tmpfs: ["/tmp:mode=1777"]
      depends_on: *after-secrets
      networks: [regent]
    environment:
      PGBACKREST_STANZA: regent
      PGBACKREST_PG1_HOST: backup-pg-master
      PGBACKREST_PG1_HOST_TYPE: tls
      PGBACKREST_PG1_HOST_CERT_FILE: &certificate /run/regent/tls/member.crt
      PGBACKREST_PG1_HOST_KEY_FILE: &key /run/regent/tls/member.key
      PGBACKREST_PG1_HOST_CA_FILE: &authority /run/regent/tls/authority.crt
      PGBACKREST_PG2_HOST: backup-pg-slave
      PGBACKREST_PG2_HOST_TYPE: tls
      PGBACKREST_PG2_HOST_CERT_FILE: *certificate
      PGBACKREST_PG2_HOST_KEY_FILE: *key
      PGBACKREST_PG2_HOST_CA_FILE: *authority
      PGBACKREST_PG2_PATH: /var/lib/regent/data
      PGBACKREST_PG2_SOCKET_PATH: /var/lib/regent/data.socket
    volumes: [&tls-backup "tls-backup:/run/regent/tls:ro", *configuration, *backups]

  backup-pg-master:
    <<: *pgbackrest
    volumes: ["pg-master:/var/lib/regent", *tls-backup, *configuration]

  backup-pg-slave:
    <<: *pgbackrest
    volumes: ["pg-slave:/var/lib/regent", *tls-backup, *configuration]

  # Copies the passwords of application roles to a separate volume every second, so that the pooler, which accepts
  # connections from clients, has none of the members' secrets.
  pooler-passwords:
    profiles: [pooler]
    image: *image
    pull_policy: *ours
    entrypoint: [tini, --, sh, -c]
    command:
      - |
        umask 077
        from=/etc/regent-pooler/passwords
        cd /run/regent/secrets || exit
        while :; do
          for file in "$$from"/*; do
            role=$${file##*/}
            case $$role in superuser | replicator | rewind | *-passphrase | *-key | *-secret | *-token | *-known-hosts) continue ;; esac
            [ ! -f "$$file" ] || cmp -s "$$file" "./$$role" || { cat "$$file" >.new && mv .new "./$$role"; }
          done
          for role in *; do [ -f "$$from/$$role" ] || rm -f "./$$role"; done
          : >/tmp/copied
          sleep 1
        done
    restart: unless-stopped
    network_mode: none
    cap_drop: [ALL]
    read_only: true
    tmpfs: ["/tmp:mode=1777"]
    depends_on: *after-secrets
    healthcheck: {test: [CMD, test, -e, /tmp/copied], interval: 2s, start_period: 1m}
    volumes: ["secrets:/etc/regent-pooler/passwords:ro", "pooler-passwords:/run/regent/secrets"]

  # PgBouncer, which hides a switchover from applications: docs/applications/pgbouncer.md
  pooler:
    profiles: [pooler]
    image: *image
    pull_policy: *ours
    # The last host exists only with the profile `quorum`.
    command:
      - pooler
      - --listen=*
      - --ini=/etc/regent/pgbouncer.ini # Optional: your own settings, next to application.conf.
      - ${REGENT_SUBNET:-172.28.76}.11
      - ${REGENT_SUBNET:-172.28.76}.12
      - ${REGENT_SUBNET:-172.28.76}.14
    restart: unless-stopped
    cap_drop: [ALL]
    read_only: true
    tmpfs: ["/run/postgresql:uid=999,gid=999,mode=0755", "/tmp:mode=1777"]
    depends_on:
      <<: *after-secrets
      pooler-passwords: {condition: service_healthy}
    networks: [regent]
    ports: ["${REGENT_POOLER_PORT:-6432}:6432"]
    volumes: ["pooler-passwords:/etc/regent-pooler/passwords:ro", "tls-pooler:/etc/regent-pooler/tls:ro", *configuration]

  # One address for the primary (6433) and one for a standby (6434), with whole sessions: docs/applications/proxy.md
  proxy:
    profiles: [proxy]
    image: *image
    pull_policy: *ours
    # The last member exists only with the profile `quorum`.
    command:
      - proxy
      - --listen=*
      - ${REGENT_SUBNET:-172.28.76}.11
      - ${REGENT_SUBNET:-172.28.76}.12
      - ${REGENT_SUBNET:-172.28.76}.14
    restart: unless-stopped
    cap_drop: [ALL]
    read_only: true
    tmpfs: ["/tmp:mode=1777"]
    depends_on: *after-secrets
    networks: [regent]
    ports: ["${REGENT_PROXY_PORT:-6433}:6433", "${REGENT_PROXY_READ_PORT:-6434}:6434"]

  haproxy:
    profiles: [haproxy]
    build: {context: docker/observe, target: haproxy, network: host}
    image: regent-haproxy:latest
    pull_policy: build
    restart: unless-stopped
    cap_drop: [ALL]
    read_only: true
    networks: [regent]
    environment: {REGENT_SUBNET: "${REGENT_SUBNET:-172.28.76}"}
    ports:
      - "${REGENT_HAPROXY_PRIMARY_PORT:-5000}:5000"
      - "${REGENT_HAPROXY_STANDBYS_PORT:-5001}:5001"
      - "127.0.0.1:${REGENT_HAPROXY_PAGE_PORT:-7000}:7000"

  prometheus:
    profiles: [observe]
    build: {context: docker/observe, target: prometheus, network: host}
    image: regent-prometheus:latest
    pull_policy: build
    restart: unless-stopped
    cap_drop: [ALL]
    read_only: true
    networks: [regent]
    ports: ["127.0.0.1:${REGENT_PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["prometheus:/var/lib/prometheus"]

networks:
  regent:
    ipam: {config: [{subnet: "${REGENT_SUBNET:-172.28.76}.0/24"}]}

volumes:
  secrets:
  pooler-passwords:
  pg-master:
  pg-slave:
  pg-slave-new:
  arbiter:
  arbiter-new:
  writer:
  writer-password:
  prometheus:
  authority:
  tls-pg-master:
  tls-pg-slave:
  tls-pg-slave-new:
  tls-arbiter:
  tls-arbiter-new:
  tls-backup:
  tls-pooler:
  backups:
  # Records whether the cluster was created with or without the members of quorum.conf.
  members:

secrets:
  # Used only during the build. It is not stored in any image layer.
  extra_ca: {file: "${EXTRA_CA:-/dev/null}"}
