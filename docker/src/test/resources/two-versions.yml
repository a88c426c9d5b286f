# Provides the PostgreSQL 17 and 18 that ./regent test has installed, because an image that was built without access to the PostgreSQL
# project's repository has only one version. The programs must also be at the path for which they were installed.
services:
  pg-master: &data
    volumes:
      - ./target/postgresql/17:/usr/lib/postgresql/17:ro
      - ./target/postgresql/18:/usr/lib/postgresql/18:ro
      - ./target/postgresql:${CHECKOUT}/target/postgresql:ro
  pg-slave: *data
  pg-slave-new: *data
