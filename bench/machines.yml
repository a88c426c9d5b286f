# The cluster of docker-compose.yml as three machines with systemd, for a benchmark that runs with BENCH_PACKAGE. The function
# up in bench/common.sh builds their image, and runs regent setup.
name: regent

x-machine: &machine
  image: "${BENCH_MACHINE:-regent-bench-machine}"
  pull_policy: never
  cgroup: private
  cap_add: [SYS_ADMIN, NET_ADMIN, SYS_NICE, SYS_PTRACE]
  security_opt: [seccomp=unconfined, apparmor=unconfined]
  # These units would replace the host's binfmt handlers and kernel parameters.
  environment: {SYSTEMD_PROC_CMDLINE: systemd.mask=systemd-binfmt.service systemd.mask=systemd-sysctl.service}
  tmpfs: [/run, /run/lock]
  shm_size: 1g
  stop_grace_period: 90s
  working_dir: /var/lib/regent

services:
  pg-master:
    <<: *machine
    hostname: pg-master
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.11"}}
    ports: ["127.0.0.1:${REGENT_PG_MASTER_PAGE_PORT:-7626}:7626"]
    volumes: ["pg-master:/var/lib/regent", "secrets:/shared"]
  pg-slave:
    <<: *machine
    hostname: pg-slave
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.12"}}
    ports: ["127.0.0.1:${REGENT_PG_SLAVE_PAGE_PORT:-17626}:7626"]
    volumes: ["pg-slave:/var/lib/regent", "secrets:/shared"]
  arbiter:
    <<: *machine
    hostname: arbiter
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.13"}}
    ports: ["127.0.0.1:${REGENT_ARBITER_PAGE_PORT:-27626}:7626"]
    volumes: ["arbiter:/var/lib/regent", "secrets:/shared"]
  writer:
    profiles: [tools]
    image: "${REGENT_IMAGE:-regent:latest}"
    pull_policy: never
    entrypoint: [tini, --, regent-entrypoint, writer]
    environment: {REGENT_HOSTS: "${REGENT_SUBNET:-172.28.76}.11:5432,${REGENT_SUBNET:-172.28.76}.12:5432"}
    networks: [regent]
    volumes: ["secrets:/run/regent/secrets:ro"]

networks:
  regent:
    ipam: {config: [{subnet: "${REGENT_SUBNET:-172.28.76}.0/24"}]}

volumes:
  secrets:
  pg-master:
  pg-slave:
  arbiter:
