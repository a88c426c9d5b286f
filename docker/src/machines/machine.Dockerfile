# Plain Debian that boots with systemd like a machine. It contains nothing of Regent, and no Java.
ARG RELEASE=trixie
FROM debian:$RELEASE-slim AS plain
ENV DEBIAN_FRONTEND=noninteractive
# Installation need not survive a power failure here.
RUN echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends systemd-sysv dbus openssh-server openssh-client iproute2 >/dev/null
# Download the packages once, so that each machine does not have to.
RUN apt-get install -y -qq --download-only curl needrestart nftables pgbackrest pgbouncer postgresql postgresql-client >/dev/null
# The machines trust each other's SSH keys, and apt asks no questions.
RUN ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 \
 && cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys \
 && echo 'StrictHostKeyChecking accept-new' >/root/.ssh/config \
 && echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
# systemd needs cgroup v2, which an older Docker engine does not provide to containers.
RUN printf '%s\n' '#!/bin/sh' 'umount -R /sys/fs/cgroup' 'mount -t cgroup2 cgroup2 /sys/fs/cgroup' 'exec /sbin/init' >/start \
 && chmod +x /start
# Unlike an image, a machine lets packages start their services.
RUN rm -f /usr/sbin/policy-rc.d
ENV container=docker
STOPSIGNAL SIGRTMIN+3
CMD ["/start"]

# The same machine with Debian's PostgreSQL, which saves each test the time to install it. Ansible needs Python.
FROM plain AS database
RUN apt-get install -qq --no-install-recommends curl nftables pgbackrest postgresql python3-apt >/dev/null
# The build uses the host's network, and Debian chooses another port if 5432 is in use there.
RUN sed -i 's/^port = [0-9]*/port = 5432/' /etc/postgresql/*/main/postgresql.conf

# The same machine with Debian's Patroni, etcd and HAProxy, none of which is configured or enabled.
FROM database AS patroni
RUN apt-get install -qq --no-install-recommends patroni python3-etcd etcd-server haproxy openjdk-25-jre-headless >/dev/null \
 && systemctl disable etcd haproxy && pg_dropcluster 17 main

# The same machine with what it needs to become a virtual machine, and to run it. Its firewalld is not enabled.
FROM database AS kernel
RUN apt-get install -qq --no-install-recommends initramfs-tools udev >/dev/null \
 && echo MODULES=list >/etc/initramfs-tools/conf.d/modules \
 && printf '%s\n' virtio_pci virtio_blk ext4 crc32c_generic >>/etc/initramfs-tools/modules \
 && apt-get install -qq --no-install-recommends linux-image-amd64 firewalld qemu-system-x86 e2fsprogs socat >/dev/null \
 && systemctl disable firewalld

# A plain machine with a name server.
FROM plain AS names
RUN apt-get install -qq --no-install-recommends dnsmasq >/dev/null
