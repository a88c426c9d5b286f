# Overrides operations.yml. Docker mounts a member's loop device when its container starts, and unmounts it when the container exits.
services:
  # A file system that another container keeps mounted would stay shut down.
  subscriber:
    volumes: !reset []

volumes:
  pg-master:
    driver_opts: {type: ext4, device: "${CHECKOUT}/docker/target/disks/pg-master", o: noatime}
  pg-slave:
    driver_opts: {type: ext4, device: "${CHECKOUT}/docker/target/disks/pg-slave", o: noatime}
  arbiter:
    driver_opts: {type: ext4, device: "${CHECKOUT}/docker/target/disks/arbiter", o: noatime}
