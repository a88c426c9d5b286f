# A slow network link between two sites, for a test.
FROM debian:trixie-slim
RUN --mount=type=cache,id=regent-apt,target=/var/cache/apt,sharing=locked \
    apt-get update -qq && apt-get install -y -qq --no-install-recommends iproute2 nftables perl >/dev/null
COPY line.pl /
ENTRYPOINT ["perl", "/line.pl"]
