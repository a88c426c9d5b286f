# The members' image with a clock that is an hour ahead and a slow disk.
ARG image
FROM ${image}
USER root
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends tcc >/dev/null \
 && printf '%s\n' \
      'void *dlsym(void *, char *); int usleep(unsigned); typedef int call(long, long *);' \
      'int clock_gettime(int clock, long *time) {' \
      '  int result = ((call *)dlsym((void *)-1L, "clock_gettime"))(clock, time);' \
      '  if (clock == 0) time[0] += 3600;' \
      '  return result; }' \
      'int fsync(int file) { usleep(100000); return ((call *)dlsym((void *)-1L, "fsync"))(file, 0); }' \
      >/tmp/bad.c \
 && tcc -shared -nostdlib -o /usr/local/lib/bad.so /tmp/bad.c
ENV LD_PRELOAD=/usr/local/lib/bad.so
USER postgres
