# One member on its host's network, for a cluster of several hosts: docs/install/docker.md says what to type on each.
#   docker compose run --rm setup …     makes this host a member: `regent setup`, in a container
#   docker compose up --detach          starts the member
#   docker compose exec member regent status
# Of the environment: REGENT_IMAGE (the image's name). For a second cluster on the same hosts also COMPOSE_PROJECT_NAME,
# REGENT_CONFIGURATION (the folder with its configuration) and REGENT_STATUS_PORT (the third of `setup --ports`).
name: regent-member

services:
  member:
    image: &image "${REGENT_IMAGE:-regent:latest}"
    pull_policy: &ours never
    # After a reboot, too; one that an operator stopped or killed stays down.
    restart: unless-stopped
    network_mode: &network host
    cap_drop: [ALL]
    cap_add: [NET_ADMIN] # For the fence's firewall rules only; an arbiter has none.
    read_only: true
    init: false
    # Longer than a node takes at most: timing.handover, postgres.stop-deadline and 15 s more (20 + 10 + 15).
    stop_grace_period: 60s
    # PostgreSQL's parallel workers share memory there.
    shm_size: 256m
    tmpfs: ["/run/postgresql:uid=999,gid=999,mode=0755", "/tmp:mode=1777"]
    volumes: ["data:/var/lib/regent", "${REGENT_CONFIGURATION:-/etc/regent}:/etc/regent:ro"]
    healthcheck:
      test: [CMD, regent-health, "${REGENT_STATUS_PORT:-7626}", "600"]
      interval: 1s
      timeout: 610s
      retries: 10
      # Cloning a large database may take long; the period ends with the first successful check.
      start_period: 10m

  # It ends when that is done. This folder is its /root: bundles come from here, and are made in `regent`.
  setup:
    profiles: [setup]
    image: *image
    pull_policy: *ours
    network_mode: *network
    cap_add: [NET_ADMIN]
    user: root
    working_dir: /root
    entrypoint: [tini, --, regent, setup]
    volumes: [".:/root", "data:/var/lib/regent", "${REGENT_CONFIGURATION:-/etc/regent}:/etc/regent"]

volumes:
  data:
