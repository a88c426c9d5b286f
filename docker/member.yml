# One member on the host network, for a cluster that spans several hosts. See docs/install/docker.md for the steps.
#   docker compose run --rm setup …     makes this host a member: `regent setup`, in a container
#   docker compose up --detach          starts the member
#   docker compose exec member regent status
# REGENT_IMAGE sets the image name. For a second cluster on the same hosts, also set COMPOSE_PROJECT_NAME,
# REGENT_CONFIGURATION (its configuration folder) and REGENT_STATUS_PORT (the third port of `setup --ports`).
name: regent-member

services:
  member:
    image: &image "${REGENT_IMAGE:-regent:latest}"
    pull_policy: &ours never
    # Restart after a crash or a reboot, but not after an operator has stopped or killed the container.
    restart: unless-stopped
    # Docker does not limit the size of a container's log by default, and PostgreSQL's log is part of it.
    logging: {driver: json-file, options: {max-size: 50m, max-file: "4"}}
    network_mode: &network host
    cap_drop: [ALL]
    # NET_ADMIN is for the fence's firewall rules. The others are optional: SYS_NICE gives the node priority over busy
    # sessions, and IPC_LOCK keeps its code in memory during bulk writes.
    cap_add: [NET_ADMIN, SYS_NICE, IPC_LOCK]
    read_only: true
    init: false
    # Longer than the slowest graceful stop: timing.handover + postgres.stop-deadline + 15 s (20 + 10 + 15).
    stop_grace_period: 60s
    # Shared memory for PostgreSQL's parallel workers.
    shm_size: 256m
    # The official image's variables for a new cluster are passed through if they are set.
    environment: [POSTGRES_USER, POSTGRES_USER_FILE, POSTGRES_PASSWORD, POSTGRES_PASSWORD_FILE, POSTGRES_DB, POSTGRES_DB_FILE,
      POSTGRES_INITDB_ARGS, POSTGRES_INITDB_ARGS_FILE, TZ]
    tmpfs: ["/run/postgresql:uid=999,gid=999,mode=0755", "/tmp:mode=1777"]
    volumes:
      - data:/var/lib/regent
      - ${REGENT_CONFIGURATION:-/etc/regent}:/etc/regent:ro
      # Used on an arbiter with regent.backup.repository = "ARBITER:/var/lib/pgbackrest".
      - backups:/var/lib/pgbackrest
    healthcheck:
      test: [CMD, regent-health, "${REGENT_STATUS_PORT:-7626}", "600"]
      interval: 1s
      timeout: 610s
      retries: 10
      # Cloning a large database can take a long time. The start period ends with the first successful check.
      start_period: 10m

  # Runs `regent setup` and exits. This folder is mounted as /root: bundles are read from it and written to ./regent.
  setup:
    profiles: [setup]
    image: *image
    pull_policy: *ours
    network_mode: *network
    cap_add: [NET_ADMIN]
    user: root
    working_dir: /root
    entrypoint: [tini, --, regent, setup]
    # The keys for `--backup s3://…` and the official image's superuser, which are passed through if they are set.
    environment: [AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, POSTGRES_USER, POSTGRES_USER_FILE, POSTGRES_PASSWORD]
    volumes: [".:/root", "data:/var/lib/regent", "${REGENT_CONFIGURATION:-/etc/regent}:/etc/regent"]

volumes:
  data:
  backups:
