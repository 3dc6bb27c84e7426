/* Preloaded into a process, this hides time from its monotonic clock, as a hypervisor does when it suspends a virtual
 * machine. The file named by STOPPED_CLOCK_FILE has the hidden nanoseconds as a native 64-bit integer.
 * If STOPS_WALL_CLOCK is "true", the wall clock loses that time too. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>

#define NANOS_PER_SECOND 1000000000

static const volatile int64_t *hidden_nanos;
static int stops_wall_clock;
static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

__attribute__((constructor)) static void init(void) {
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  hidden_nanos = mmap(NULL, sizeof(int64_t), PROT_READ, MAP_SHARED, open(getenv("STOPPED_CLOCK_FILE"), O_RDONLY), 0);
  if (hidden_nanos == MAP_FAILED) abort();
  stops_wall_clock = strcmp(getenv("STOPS_WALL_CLOCK"), "true") == 0;
}

static struct timespec shifted(struct timespec time, int64_t by_nanos) {
  int64_t nanos = time.tv_sec * (int64_t)NANOS_PER_SECOND + time.tv_nsec + by_nanos;
  return (struct timespec){nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int64_t hidden;
  int result;
  do { /* The process may be suspended between the two readings. */
    hidden = *hidden_nanos;
    result = real_gettime(clock, time);
  } while (hidden != *hidden_nanos);
  int is_stopped = clock == CLOCK_MONOTONIC || (clock == CLOCK_REALTIME && stops_wall_clock);
  if (result == 0 && is_stopped) *time = shifted(*time, -hidden);
  return result;
}

/* The JVM computes the end of a timed wait from the monotonic clock, and the kernel needs it in real time. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
  struct timespec real_end = shifted(*end, *hidden_nanos);
  return real_timedwait(condition, mutex, &real_end);
}
