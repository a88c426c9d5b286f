# Extends docker-compose.yml for a test: pg-slave-new is in another site, behind a slow link. It uses the link container's
# network, which therefore survives the member's death.
services:
  line:
    build: {context: docker/src/test/resources, dockerfile: line.Dockerfile, network: host}
    image: regent-test-line
    command: [172.28.76.14, 172.28.76.1]
    init: true
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, SYS_NICE]
    devices: [/dev/net/tun]
    sysctls:
      net.ipv4.ip_forward: "1"
      # Otherwise the kernel would deliver a packet to its socket before the link has delayed it.
      net.ipv4.ip_early_demux: "0"
      # A packet that returns from the link has this network's own source address.
      net.ipv4.conf.all.accept_local: "1"
      net.ipv4.conf.all.rp_filter: "0"
      net.ipv4.conf.default.rp_filter: "0"
    hostname: pg-slave-new
    networks: {regent: {ipv4_address: 172.28.76.14}}
    ports: ["25432:5432", "127.0.0.1:28626:7626"]

  pg-slave-new:
    network_mode: service:line
    networks: !reset null
    hostname: !reset null
    ports: !reset []
