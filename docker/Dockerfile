# The image for all members: PostgreSQL, the node, the writer, and the tools that the fence needs. All stages use the same
# base image. There is no `# syntax=` line, because it would require access to a registry.

FROM debian:trixie-slim AS build
ENV DEBIAN_FRONTEND=noninteractive LANG=C.UTF-8
# Install the JDK first, or Maven would pull in another one.
RUN --mount=type=cache,id=regent-apt,target=/var/cache/apt,sharing=locked \
    rm -f /etc/apt/apt.conf.d/docker-clean \
 && apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends openjdk-25-jdk-headless ca-certificates ca-certificates-java \
 && apt-get install -y -qq --no-install-recommends maven \
 && rm -rf /var/lib/apt/lists/*

WORKDIR /src
COPY pom.xml ./
COPY protocol/pom.xml protocol/
COPY core/pom.xml core/
COPY node/pom.xml node/
COPY writer/pom.xml writer/
COPY playground/pom.xml playground/
COPY machines/pom.xml machines/
COPY docker/pom.xml docker/
COPY protocol/src/main protocol/src/main
COPY core/src/main core/src/main
COPY node/src/main node/src/main
COPY docs/troubleshooting docs/troubleshooting
COPY writer/src/main writer/src/main
# EXTRA_CA holds the certificates of a TLS-intercepting proxy. They are imported in the step that needs them because secrets
# are not part of the build cache key: a separate step could stay cached from an attempt without them.
RUN --mount=type=secret,id=extra_ca --mount=type=cache,id=regent-m2,target=/root/.m2,sharing=locked \
    set -eu; \
    if [ -s /run/secrets/extra_ca ]; then \
      awk '/BEGIN CERTIFICATE/ { n++ } n { print > ("/usr/local/share/ca-certificates/extra-" n ".crt") }' \
        /run/secrets/extra_ca; \
      update-ca-certificates >/dev/null; \
    fi; \
    export MAVEN_OPTS="-XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow"; \
    mvn -B -q -ntp -pl protocol,core,node,writer -Dmaven.test.skip=true -Psbom package \
      || { echo "Maven failed. Behind a proxy that re-signs TLS: EXTRA_CA=FILE docker compose build" >&2; exit 1; }
COPY docker/NewerClasses.java docker/
RUN java docker/NewerClasses.java */target/lib/picocli-*.jar
# The node and the writer share one library folder. Each jar's manifest lists the libraries that it needs.
RUN set -eu; \
    mkdir -p /usr/lib/regent/lib; \
    for module in node writer; do \
      cp $module/target/regent-$module-*.jar /usr/lib/regent/regent-$module.jar; \
      cp $module/target/lib/*.jar /usr/lib/regent/lib/; \
      cp $module/target/bom.json /usr/lib/regent/$module.sbom.json; \
    done; \
    cp -r node/target/help /usr/lib/regent/

FROM debian:trixie-slim AS untrained
ENV LANG=C.UTF-8
# The major version for new databases, a second version for upgrades, and the repository for versions that Debian lacks.
# docker/packages/install chooses the versions if none is given.
ARG POSTGRES_VERSION=
ARG POSTGRES_FORMER_VERSION=
ARG POSTGRES_REPOSITORY=https://apt.postgresql.org/pub/repos/apt
# - The user postgres has a fixed uid, because volumes outlive images.
# - Installation creates no database cluster, because only the node may create one. The snake-oil key is removed, because it
#   would be identical in all containers.
# - nft has a file capability, so nothing in the container runs as root. Do not set `no-new-privileges`, which makes the
#   kernel ignore it. Without NET_ADMIN, as on an arbiter, nft cannot be started at all. In the same way, a copy
#   of renice raises the node's priority if the container has SYS_NICE, and a copy of vmtouch locks its code with IPC_LOCK.
# - Documentation and translations are excluded; licenses are kept.
RUN --mount=type=cache,id=regent-apt,target=/var/cache/apt,sharing=locked \
    --mount=type=bind,source=docker/packages,target=/packages \
    rm -f /etc/apt/apt.conf.d/docker-clean \
 && groupadd --system --gid 999 postgres \
 && useradd --system --uid 999 --gid postgres --home-dir /var/lib/postgresql --shell /bin/bash postgres \
 && printf 'path-exclude /usr/share/%s/*\n' doc man info locale >/etc/dpkg/dpkg.cfg.d/slim \
 && echo 'path-include /usr/share/doc/*/copyright' >>/etc/dpkg/dpkg.cfg.d/slim \
 && mkdir -p /etc/postgresql-common \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
 && apt-get update -qq \
 && /packages/install "$POSTGRES_REPOSITORY" $POSTGRES_VERSION $POSTGRES_FORMER_VERSION \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
      pgbackrest pgbouncer openjdk-25-jre-headless nftables tini curl libcap2-bin vmtouch \
 && rm -rf /var/lib/apt/lists/* /tmp/hsperfdata_root /etc/ssl/private/ssl-cert-snakeoil.key /etc/ssl/certs/ssl-cert-snakeoil.pem \
 && ln -sf /etc/regent/pgbackrest.conf /etc/pgbackrest.conf \
 && setcap cap_net_admin+ep "$(command -v nft)" \
 && install -D /usr/bin/renice /usr/lib/regent/renice && setcap cap_sys_nice+ep /usr/lib/regent/renice \
 && install /usr/bin/vmtouch /usr/lib/regent/vmtouch && setcap cap_ipc_lock+ep /usr/lib/regent/vmtouch \
 && install -d -o postgres -g postgres -m 0700 /var/lib/regent /run/regent /run/regent/secrets /run/regent/members \
 && install -d -o postgres -g postgres -m 0755 /run/postgresql
ENV REGENT_POSTGRES_BINARIES=/usr/local/lib/postgresql/bin
ENV PATH=$REGENT_POSTGRES_BINARIES:$PATH
# The locale of databases that the official PostgreSQL image created.
RUN localedef -c -i en_US -f UTF-8 en_US.UTF-8

COPY --from=build /usr/lib/regent /usr/lib/regent
COPY LICENSE docker/*.options /usr/lib/regent/
COPY docker/regent docker/regent-entrypoint docker/regent-health docker/regent-quorum docker/regent-secrets docker/regent-certificates /usr/local/bin/

FROM untrained
# tmpfs keeps the training run's data out of the image, from which it would be copied into new volumes.
RUN --mount=type=bind,source=docker,target=/training \
    --mount=type=tmpfs,target=/var/lib/regent --mount=type=tmpfs,target=/tmp \
    /training/train /usr/lib/regent
RUN regent writer --help >/usr/lib/regent/help/writer \
 && regent generate-completion >/usr/lib/regent/completion.bash \
 && echo '. /usr/lib/regent/completion.bash' >>/etc/bash.bashrc

# ImageIT checks that this is the version in pom.xml.
LABEL org.opencontainers.image.title=Regent org.opencontainers.image.version=0.7.0
USER postgres
WORKDIR /var/lib/regent
ENTRYPOINT ["tini", "--", "regent-entrypoint"]
CMD ["node"]
