# The router of RoutedHosts. It also lends its network tools to the hosts.
FROM debian:trixie-slim
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends conntrack dnsmasq-base iproute2 nftables wireguard-go wireguard-tools \
 && rm -rf /var/lib/apt/lists/*
CMD ["sleep", "infinity"]
