// Preloaded into Node.js processes, this makes their main threads run one at a time on a virtual clock.
// Messages and timers then arrive in the same order, however slow or busy the machine is.
//
// LOCKSTEP_FILE is the file that holds `struct ring`, and LOCKSTEP_POSITION is this process's place in the
// ring. All waits use syscall(), which profile.ts leaves out of the counts.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Three nodes and a client.
#define PROCESSES 4
// A put or a get needs two rounds, so timers fire as they would at 1,000 calls a second.
#define ROUND_NS 500000
#define SECOND_NS 1000000000
#define MONOTONIC_START_S 1

static struct ring {
  _Atomic int64_t elapsed_ns;
  _Atomic int64_t wall_start_s;
  _Atomic int may_run[PROCESSES];
  _Atomic int had_event;
} *ring;

// The public fields at the start of libuv's uv_loop_t.
static struct loop {
  void *data;
  unsigned active_handles;
  void *handle_queue[2];
  unsigned active_requests;
} *(*default_loop)(void);

static int position;
static __thread int is_main;
static _Atomic int is_idle, waiting_syncs;

static void await_flag(_Atomic int *flag) {
  while (!*flag) syscall(SYS_futex, flag, FUTEX_WAIT, 0, NULL);
}

static void wake(_Atomic int *flag) { syscall(SYS_futex, flag, FUTEX_WAKE, INT_MAX); }

static int has_event(int epoll, long wait_ns) {
  return syscall(SYS_ppoll, &(struct pollfd){epoll, POLLIN}, 1, &(struct timespec){0, wait_ns}, NULL, 0) > 0;
}

__attribute__((constructor)) static void join_ring(void) {
  default_loop = dlsym(RTLD_DEFAULT, "uv_default_loop");
  // The programs that start Node.js load this library too.
  if (!default_loop) return;
  position = atoi(getenv("LOCKSTEP_POSITION"));
  int file = open(getenv("LOCKSTEP_FILE"), O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, sizeof *ring) != 0) abort();
  ring = mmap(NULL, sizeof *ring, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (ring == MAP_FAILED) abort();
  if (position == 0) {
    ring->wall_start_s = time(NULL);
  } else {
    await_flag(&ring->may_run[position]);
  }
  is_main = 1;
}

static void let_others_run(void) {
  int next = (position + 1) % PROCESSES;
  if (next == 0) {
    // An idle ring may be waiting for a worker thread, and must not race towards its timeouts.
    if (!ring->had_event) syscall(SYS_nanosleep, &(struct timespec){0, 4 * ROUND_NS}, NULL);
    ring->had_event = 0;
    ring->elapsed_ns += ROUND_NS;
  }
  ring->may_run[position] = 0;
  ring->may_run[next] = 1;
  wake(&ring->may_run[next]);
  await_flag(&ring->may_run[position]);
}

int epoll_pwait(int epoll, struct epoll_event *events, int events_max, int timeout_ms, const sigset_t *mask) {
  if (!is_main) return syscall(SYS_epoll_pwait, epoll, events, events_max, timeout_ms, mask, 8);
  int64_t due_ns = timeout_ms < 0 ? INT64_MAX : ring->elapsed_ns + timeout_ms * 1000000LL;
  while (ring->elapsed_ns < due_ns && !has_event(epoll, 0)) {
    is_idle = 1;
    if (waiting_syncs) wake(&is_idle);
    // Work on the thread pool takes no virtual time.
    if (default_loop()->active_requests > 0) has_event(epoll, SECOND_NS / 10);
    else let_others_run();
  }
  is_idle = 0;
  // Each event gets its own iteration of the event loop, as on a machine with idle cores.
  int count = epoll_wait(epoll, events, 1, 0);
  if (count > 0) ring->had_event = 1;
  return count;
}

// A sync ends when the main thread has nothing else to do. The data is temporary, so the disk is skipped.
int fdatasync(int file) {
  if (is_main || !ring) return 0;
  waiting_syncs++;
  await_flag(&is_idle);
  waiting_syncs--;
  return 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  // A shared libnode reads the origin of performance.now() before join_ring runs.
  if (!ring && !is_wall) {
    *now = (struct timespec){MONOTONIC_START_S, 0};
    return 0;
  }
  if (!is_main) return syscall(SYS_clock_gettime, clock, now);
  now->tv_sec = (is_wall ? ring->wall_start_s : MONOTONIC_START_S) + ring->elapsed_ns / SECOND_NS;
  // Real readings are no whole milliseconds, which V8 would store as small integers.
  now->tv_nsec = ring->elapsed_ns % SECOND_NS + (ring->elapsed_ns > 0);
  return 0;
}

int gettimeofday(struct timeval *now, void *zone) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  TIMESPEC_TO_TIMEVAL(now, &exact);
  return 0;
}
