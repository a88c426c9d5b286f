# Patroni with etcd, for bench/peers: two machines with PostgreSQL, Patroni and a member of etcd each, and a third one with
# only etcd. All programs are Debian's, with their default settings and without TLS.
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
            postgresql-17 patroni python3-etcd etcd-server tini curl \
       && rm -rf /var/lib/apt/lists/*
      USER postgres
      WORKDIR /var/lib/postgresql
  entrypoint: [tini, --, sh, -euc]
  shm_size: 256m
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

services:
  patroni-1: {<<: *machine, hostname: patroni-1, environment: *etcd, command: *database}
  patroni-2: {<<: *machine, hostname: patroni-2, environment: *etcd, command: *database}
  etcd-3: {<<: *machine, hostname: etcd-3, environment: *etcd, command: *etcd-alone}

configs:
  patroni:
    # Like Regent, Patroni then acknowledges no commit that the standby lacks.
    content: |
      scope: peers
      etcd3: {hosts: 'patroni-1:2379,patroni-2:2379,etcd-3:2379'}
      restapi: {listen: '0.0.0.0:8008'}
      bootstrap:
        dcs: {synchronous_mode: true, postgresql: {use_pg_rewind: true, parameters: {max_connections: ${BENCH_CONNECTIONS:-100}}}}
        initdb: [{encoding: UTF8}, data-checksums]
      postgresql:
        listen: '0.0.0.0:5432'
        data_dir: /var/lib/postgresql/data
        bin_dir: /usr/lib/postgresql/17/bin
        authentication:
          superuser: {username: postgres, password: peers}
          replication: {username: replicator, password: peers}
        parameters: {unix_socket_directories: /tmp}
        pg_hba: ['local all all trust', 'host all all all scram-sha-256', 'host replication replicator all scram-sha-256']
