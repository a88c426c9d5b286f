# Plain PostgreSQL on the same network, which bench/throughput fills and starts, and the service `client`, which runs pgbench.
# Pass this file after docker-compose.yml.
x-plain: &plain
  image: "${REGENT_IMAGE:-regent:latest}"
  pull_policy: never
  profiles: [plain]
  entrypoint: [tini, --]
  command: [sleep, infinity]
  cap_drop: [ALL]
  shm_size: 256m
  tmpfs: ["/run/postgresql:uid=999,gid=999,mode=0755", "/tmp:mode=1777"]

services:
  plain-primary:
    <<: *plain
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.21"}}
    volumes: ["plain-primary:/var/lib/regent"]
  plain-standby:
    <<: *plain
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.22"}}
    volumes: ["plain-standby:/var/lib/regent", "secrets:/run/regent/secrets:ro"]
  client:
    <<: *plain
    networks: {regent: {ipv4_address: "${REGENT_SUBNET:-172.28.76}.23"}}
    volumes: ["secrets:/run/regent/secrets:ro"]

volumes:
  plain-primary:
  plain-standby:
