// slow-sync CONTROL PROGRAM [ARGS]: becomes PROGRAM, with its fsync and fdatasync calls delayed.
// CONTROL holds two doubles: the delay of each sync, and the Unix time until which syncs stall, both in ms.
// A seccomp filter catches the calls because Go programs ignore LD_PRELOAD. Needs Linux 5.19.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

// Syncs that can wait at the same time: more than either server has threads that sync.
#define SYNCS_MAX 8

static int control, listener;

static void *delay_syncs(void *unused) {
  for (;;) {
    struct seccomp_notif call = {0};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
      if (errno == EINTR || errno == ENOENT) continue;
      err(1, "receive");
    }
    double ms[2] = {0, 0};
    if (pread(control, ms, sizeof ms, 0) < 0) err(1, "read");
    struct timeval now;
    gettimeofday(&now, NULL);
    double stall = ms[1] - now.tv_sec * 1e3 - now.tv_usec / 1e3;
    double wait = ms[0] + (stall > 0 ? stall : 0);
    if (wait > 0) usleep(wait * 1e3);
    struct seccomp_notif_resp response = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
}

int main(int count, char **args) {
  if (count < 3) errx(2, "usage: slow-sync CONTROL PROGRAM [ARGS]");
  if ((control = open(args[1], O_RDONLY | O_CLOEXEC)) < 0) err(1, "%s", args[1]);
  struct sock_filter rules[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  // Without the second flag, each of Go's preemption signals would restart the call and its delay.
  int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  if ((listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter)) < 0) err(1, "seccomp");
  // The child supervises, so that the program keeps this process ID.
  pid_t program = getpid(), child = fork();
  if (child < 0) err(1, "fork");
  if (child > 0) {
    execvp(args[2], args + 2);
    err(1, "%s", args[2]);
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != program) return 0;
  pthread_t thread;
  for (int i = 1; i < SYNCS_MAX; i++) pthread_create(&thread, NULL, delay_syncs, NULL);
  delay_syncs(NULL);
}
