# A machine that already has the class cache of a package, but not the package. Each machine would otherwise create the same cache.
ARG MACHINE
ARG TRAINER
FROM $TRAINER AS trained
COPY regent.deb /
RUN apt-get install -qq --no-install-recommends /regent.deb >/dev/null && rm /var/cache/regent/current

FROM $MACHINE
COPY --from=trained /var/cache/regent /var/cache/regent
