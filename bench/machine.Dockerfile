# A machine of bench/machines.yml: Debian with PostgreSQL and Regent's package, but without a database.
FROM regent-bench-debian
ARG PACKAGE
COPY $PACKAGE /regent.deb
RUN apt-get install -qq --no-install-recommends /regent.deb >/dev/null && pg_dropcluster 17 main
