# Overrides docker-compose.yml for the operations test. Each volume is a small file system of its own, so that it can be filled.
x-disk: &disk
  driver_opts: {type: tmpfs, device: tmpfs, o: "size=1500m,uid=999,gid=999,mode=0700"}

services:
  # The cluster begins with PostgreSQL 17, so that it can be upgraded.
  pg-master: &data
    environment: {REGENT_POSTGRES_BINARIES: /usr/lib/postgresql/17/bin}
  pg-slave: *data
  pg-slave-new: *data

  # Version 0.3.0 has neither the option --ini nor the proxy.
  pooler:
    command: [pooler, --listen=*, 172.28.76.11, 172.28.76.12, 172.28.76.14]
    volumes: ["${REGENT_CONFIGURATION}/own-pgbouncer.ini:/etc/regent-pooler/pgbouncer.ini:ro"]
  proxy:
    image: regent:latest

  # This container also keeps the volumes mounted, because a tmpfs would lose its files when its member stops.
  subscriber:
    image: regent:latest
    pull_policy: never
    command:
      - sh
      - -ec
      - initdb --no-sync --auth=trust /tmp/data && exec postgres -D /tmp/data -c wal_retrieve_retry_interval=500ms
    healthcheck: {test: [CMD, sh, -c, "until pg_isready; do sleep 0.2; done"], interval: 10s, timeout: 60s}
    tmpfs: ["/tmp:mode=1777"]
    networks: [regent]
    volumes:
      - pg-master:/disks/pg-master
      - pg-slave:/disks/pg-slave
      - pg-slave-new:/disks/pg-slave-new
      - arbiter:/disks/arbiter

volumes:
  pg-master: *disk
  pg-slave: *disk
  pg-slave-new: *disk
  arbiter: *disk
