# Debian's own HAProxy and Prometheus, for the profiles `haproxy` and `observe`.
FROM debian:trixie-slim AS haproxy
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends haproxy \
 && rm -rf /var/lib/apt/lists/*
COPY haproxy.cfg /etc/haproxy/haproxy.cfg
USER haproxy
CMD ["haproxy", "-W", "-db", "-f", "/etc/haproxy/haproxy.cfg"]

FROM debian:trixie-slim AS prometheus
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends prometheus \
 && rm -rf /var/lib/apt/lists/*
COPY prometheus.yml alerts.yml alerts-test.yml /etc/prometheus/
# Fail the build if the alert rules are wrong.
RUN promtool check config /etc/prometheus/prometheus.yml && promtool test rules /etc/prometheus/alerts-test.yml
RUN install -d -o prometheus -g prometheus /var/lib/prometheus /var/lib/prometheus/data
USER prometheus
WORKDIR /var/lib/prometheus
CMD ["prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/var/lib/prometheus/data"]
