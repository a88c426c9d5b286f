# The systems that the benchmarks compare Regent with. All programs are Debian's, and run without TLS.
# Patroni has two machines with PostgreSQL and a member of etcd each, and a third one with only etcd. It has its default timeouts,
# except in bench/faults. pg_auto_failover has two machines and a monitor, and always short timeouts.
name: regent-peers

x-machine: &machine
  image: regent-patroni:latest
  build:
    network: host
    dockerfile_inline: |
      FROM debian:trixie-slim
      RUN mkdir -p /etc/postgresql-common \
       && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
       && apt-get update -qq \
       && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
            postgresql-17 patroni python3-etcd etcd-server postgresql-17-auto-failover pg-auto-failover-cli \
            tini curl nftables libcap2-bin \
       && setcap cap_net_admin+ep /usr/sbin/nft \
       && rm -rf /var/lib/apt/lists/*
      ENV PATH=/usr/lib/postgresql/17/bin:$$PATH PGDATA=/var/lib/postgresql/data
      USER postgres
      WORKDIR /var/lib/postgresql
  entrypoint: [tini, --, sh, -euc]
  shm_size: 256m
  # bench/faults cuts a machine off with nft.
  cap_add: [NET_ADMIN]
  stop_grace_period: 60s
  # Docker does not resolve the name of a stopped container.
  extra_hosts: [patroni-1=172.28.77.11, patroni-2=172.28.77.12, etcd-3=172.28.77.13]
  configs: [{source: patroni, target: /etc/patroni.yml}]

x-etcd: &etcd
  ETCD_DATA_DIR: /var/lib/postgresql/etcd
  ETCD_INITIAL_CLUSTER: patroni-1=http://patroni-1:2380,patroni-2=http://patroni-2:2380,etcd-3=http://etcd-3:2380
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
x-commands:
  database: &database
    - |
      export ETCD_NAME=$$(hostname) ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$$(hostname):2380 ETCD_ADVERTISE_CLIENT_URLS=http://$$(hostname):2379
      export PATRONI_NAME=$$(hostname) PATRONI_POSTGRESQL_CONNECT_ADDRESS=$$(hostname):5432 PATRONI_RESTAPI_CONNECT_ADDRESS=$$(hostname):8008
      etcd >/dev/null 2>&1 &
      exec patroni /etc/patroni.yml
  etcd: &etcd-alone
    - |
      export ETCD_NAME=$$(hostname) ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$$(hostname):2380 ETCD_ADVERTISE_CLIENT_URLS=http://$$(hostname):2379
      exec etcd >/dev/null 2>&1
  monitor: &monitor
    - |
      pg_autoctl create monitor --hostname 172.28.77.23 --auth trust --no-ssl
      printf 'pgautofailover.%s\n' health_check_period=200 health_check_timeout=500 health_check_max_retries=1 \
        health_check_retry_delay=100 node_considered_unhealthy_timeout=1000 primary_demote_timeout=1000 \
        startup_grace_period=1000 >>data/postgresql.conf
      exec pg_autoctl run
  autoctl: &autoctl
    - |
      # After a kill, the PID files may name another process of the restarted container.
      rm -rf /tmp/pg_autoctl data/postmaster.pid
      if ! [ -d data ]; then
        pg_autoctl create postgres --name $$(hostname) --hostname $$(hostname -i) --auth trust --no-ssl --maximum-backup-rate 1024M \
          --monitor postgres://autoctl_node@172.28.77.23/pg_auto_failover
        echo 'host app app all scram-sha-256' >>data/pg_hba.conf
        echo "synchronous_commit = remote_apply" >>data/postgresql.auto.conf
        pg_autoctl config set timeout.network_partition_timeout 1
        pg_autoctl config set timeout.postgresql_restart_failure_timeout 1
      fi
      exec pg_autoctl run

services:
  patroni-1: {<<: *machine, hostname: patroni-1, environment: *etcd, command: *database, networks: {default: {ipv4_address: 172.28.77.11}}}
  patroni-2: {<<: *machine, hostname: patroni-2, environment: *etcd, command: *database, networks: {default: {ipv4_address: 172.28.77.12}}}
  etcd-3: {<<: *machine, hostname: etcd-3, environment: *etcd, command: *etcd-alone, networks: {default: {ipv4_address: 172.28.77.13}}}
  # These two have the addresses of Patroni's databases, so only one of the systems can run at a time.
  autoctl-1: {<<: *machine, profiles: [autoctl], hostname: autoctl-1, command: *autoctl, networks: {default: {ipv4_address: 172.28.77.11}}}
  autoctl-2: {<<: *machine, profiles: [autoctl], hostname: autoctl-2, command: *autoctl, networks: {default: {ipv4_address: 172.28.77.12}}}
  monitor: {<<: *machine, profiles: [autoctl], hostname: monitor, command: *monitor, networks: {default: {ipv4_address: 172.28.77.23}}}
  writer:
    profiles: [tools]
    image: "${REGENT_IMAGE:-regent:latest}"
    pull_policy: never
    entrypoint: [tini, --, regent-entrypoint, writer]
    environment: {REGENT_HOSTS: "172.28.77.11:5432,172.28.77.12:5432", REGENT_PASSWORD_FILE: /password}
    configs: [password]

networks:
  default:
    ipam: {config: [{subnet: 172.28.77.0/24}]}

configs:
  password: {content: peers}
  patroni:
    # Like Regent, Patroni then acknowledges no commit that the standby lacks.
    content: |
      scope: peers
      etcd3: {hosts: 'patroni-1:2379,patroni-2:2379,etcd-3:2379'}
      restapi: {listen: '0.0.0.0:8008'}
      bootstrap:
        dcs: {${BENCH_PATRONI:-} synchronous_mode: true, postgresql: {use_pg_rewind: true,
          parameters: {max_connections: ${BENCH_CONNECTIONS:-100}, synchronous_commit: '${BENCH_COMMIT:-on}'}}}
        initdb: [{encoding: UTF8}, data-checksums]
      postgresql:
        listen: '0.0.0.0:5432'
        data_dir: /var/lib/postgresql/data
        bin_dir: /usr/lib/postgresql/17/bin
        authentication:
          superuser: {username: postgres, password: peers}
          replication: {username: replicator, password: peers}
        # Like Regent's, a clone does not wait for a spread checkpoint.
        basebackup: {checkpoint: fast}
        parameters: {unix_socket_directories: /tmp}
        pg_hba: ['local all all trust', 'host all all all scram-sha-256', 'host replication replicator all scram-sha-256']
