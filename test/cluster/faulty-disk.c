// Preloaded into a server by faulty-disk.ts. It affects only a directory DIR beside which DIR.faults exists.
// There, a file named after a fault turns it on, and NAME.synced is the database NAME as of its last sync.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PATH_BYTES 1024

static void path_of(int descriptor, char *path) {
  char link[40];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, PATH_BYTES - 1);
  path[length < 0 ? 0 : length] = 0;
}

// The path of NAME.SUFFIX in the control directory. Log segments have the name "log".
static char *control(const char *path, const char *suffix, char *out) {
  const char *slash = strrchr(path, '/');
  out[0] = 0;
  if (slash == NULL) return out;
  int is_log = slash - path >= 4 && strncmp(slash - 4, "/log", 4) == 0;
  int length = slash - path - 4 * is_log;
  snprintf(out, PATH_BYTES, "%.*s.faults/%s.%s", length, path, is_log ? "log" : slash + 1, suffix);
  return out;
}

static int has(int descriptor, const char *fault) {
  char path[PATH_BYTES], flag[PATH_BYTES];
  path_of(descriptor, path);
  return access(control(path, fault, flag), F_OK) == 0;
}

static void keep_synced(int descriptor) {
  char path[PATH_BYTES], draft[PATH_BYTES], synced[PATH_BYTES], bytes[65536];
  path_of(descriptor, path);
  int copy = open(control(path, "draft", draft), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  for (long at = 0, length; (length = syscall(SYS_pread64, descriptor, bytes, sizeof bytes, at)) > 0; at += length)
    if (write(copy, bytes, length) != length) _exit(99);
  close(copy);
  renameat(AT_FDCWD, draft, AT_FDCWD, control(path, "synced", synced));
}

static int sync_by(long call, int descriptor) {
  while (has(descriptor, "sync-hangs")) usleep(2000);
  if (has(descriptor, "volatile")) keep_synced(descriptor);
  return syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_by(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return sync_by(SYS_fdatasync, descriptor); }

ssize_t pread64(int descriptor, void *bytes, size_t length, off64_t at) {
  if (!has(descriptor, "unreadable")) return syscall(SYS_pread64, descriptor, bytes, length, at);
  errno = EIO;
  return -1;
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t length, off64_t at) {
  while (has(descriptor, "write-hangs")) usleep(2000);
  if (!has(descriptor, "full")) return syscall(SYS_pwrite64, descriptor, bytes, length, at);
  errno = ENOSPC;
  return -1;
}

// Some builds of libuv, such as conda-forge's, call these instead.
ssize_t pread(int descriptor, void *bytes, size_t length, off_t at) { return pread64(descriptor, bytes, length, at); }
ssize_t pwrite(int descriptor, const void *bytes, size_t length, off_t at) { return pwrite64(descriptor, bytes, length, at); }

// Renames and removals count as durable at once, which is the worst case for data that is not synced.
int unlink(const char *path) {
  char synced[PATH_BYTES];
  unlinkat(AT_FDCWD, control(path, "synced", synced), 0);
  return unlinkat(AT_FDCWD, path, 0);
}

int rename(const char *from, const char *to) {
  char source[PATH_BYTES], target[PATH_BYTES];
  if (renameat(AT_FDCWD, control(from, "synced", source), AT_FDCWD, control(to, "synced", target)) != 0)
    unlinkat(AT_FDCWD, target, 0);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
