# Debian's headless Chromium, for the tests of the web UI.
FROM debian:trixie-slim
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends chromium fonts-dejavu-core >/dev/null
USER nobody
ENTRYPOINT ["chromium", "--headless", "--no-sandbox", "--disable-dev-shm-usage", "--user-data-dir=/tmp/profile", \
  "--remote-debugging-port=9222"]
