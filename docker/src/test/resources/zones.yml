# Extends docker-compose.yml for a test: each member uses the network of its own link container, which delays and drops packets.
x-line: &line
  image: regent-test-line
  pull_policy: never
  init: true
  cap_drop: [ALL]
  cap_add: [NET_ADMIN, SYS_NICE]
  devices: [/dev/net/tun]
  # two-sites.yml explains these.
  sysctls:
    net.ipv4.ip_forward: "1"
    net.ipv4.ip_early_demux: "0"
    net.ipv4.conf.all.accept_local: "1"
    net.ipv4.conf.all.rp_filter: "0"
    net.ipv4.conf.default.rp_filter: "0"

services:
  line-pg-master:
    <<: *line
    build: {context: docker/src/test/resources, dockerfile: line.Dockerfile, network: host}
    pull_policy: build
    command: [172.28.76.11, 172.28.76.1, "0", "0", "0"]
    hostname: pg-master
    networks: {regent: {ipv4_address: 172.28.76.11}}
    ports: ["5432:5432", "127.0.0.1:7626:7626"]

  line-pg-slave:
    <<: *line
    command: [172.28.76.12, 172.28.76.1, "0", "0", "0"]
    hostname: pg-slave
    networks: {regent: {ipv4_address: 172.28.76.12}}
    ports: ["15432:5432", "127.0.0.1:17626:7626"]

  line-arbiter:
    <<: *line
    command: [172.28.76.13, 172.28.76.1, "0", "0", "0"]
    hostname: arbiter
    networks: {regent: {ipv4_address: 172.28.76.13}}
    ports: ["127.0.0.1:27626:7626"]

  pg-master:
    network_mode: service:line-pg-master
    networks: !reset null
    hostname: !reset null
    ports: !reset []

  pg-slave:
    network_mode: service:line-pg-slave
    networks: !reset null
    hostname: !reset null
    ports: !reset []

  arbiter:
    network_mode: service:line-arbiter
    networks: !reset null
    hostname: !reset null
    ports: !reset []
